namespace FedActors.Network.Client;

/// <summary>What a failed request to the seed nodes means for its caller.</summary>
internal enum ReplyKind
{
    /// <summary>No answer, a broken connection, or a refusal that may pass. The caller may retry for a limited time.</summary>
    Retryable,

    /// <summary>The seed node has nothing at that path, such as no run of that name or no schema of that run.</summary>
    MissingRoute,

    /// <summary>The answer arrived whole, but cannot be used.</summary>
    Malformed,

    /// <summary>The seed node has understood the request, and will keep refusing it.</summary>
    Refused,
}

/// <summary>Classifies the failures of requests to the seed nodes. See decision 94.</summary>
internal static class Reply
{
    /// <returns>Null if the error is not that of a request.</returns>
    public static ReplyKind? Classify(Exception? error) => error switch
    {
        ProblemException { Problem.Retryable: true } => ReplyKind.Retryable,
        ProblemException { Problem.Reason: Reasons.NotFound } => ReplyKind.MissingRoute,
        ProblemException => ReplyKind.Refused,
        NoSeedException { Causes: [_, ..] causes } when causes.All(IsMalformed) => ReplyKind.Malformed,
        NoSeedException => ReplyKind.Retryable,
        _ => null,
    };

    /// <summary>Whether the seed nodes work, and have answered that the run has no result yet.</summary>
    public static bool IsPending(Exception error) => error switch
    {
        ProblemException { Problem.Reason: Reasons.NoResult } => true,
        NoSeedException failed => failed.Causes.Any(IsPending),
        _ => false,
    };

    /// <summary>Returns how long the seed node has asked its caller to wait, or zero.</summary>
    public static TimeSpan ReadRetryAfter(Exception error) =>
        TimeSpan.FromMilliseconds((error as ProblemException)?.Problem.RetryAfterMilliseconds ?? 0);

    /// <summary>Whether one seed node's failure lies in what it has sent, and not in the connection.</summary>
    public static bool IsMalformed(Exception cause) => cause is WireException or JsonException or MalformedInputException;
}
