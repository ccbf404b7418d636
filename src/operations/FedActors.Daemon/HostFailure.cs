namespace FedActors.Daemon;

/// <summary>
/// Reports a fatal error of a seed node or node as one message and an exit code. FEDACTORS_DEBUG=1 adds the stack trace.
/// </summary>
internal static class HostFailure
{
    /// <returns>The exit code for the error.</returns>
    public static HostExit Report(Exception error, TextWriter? output = null)
    {
        // A supervisor needs the exit code, even if the message is lost on a full disk.
        using var errors = new LossyWriter(output ?? Console.Error);
        Exception cause = error is AggregateException { InnerExceptions.Count: 1 } many ? many.InnerExceptions[0] : error;
        errors.WriteLine($"fedactors: error: {MessageOf(cause)}");
        if (Environment.GetEnvironmentVariable("FEDACTORS_DEBUG") == "1")
        {
            errors.WriteLine($"{error}");
        }

        return cause switch
        {
            HoconException or ArgumentException => HostExit.Usage,
            MalformedInputException => HostExit.Refused,
            _ => HostExit.Failed,
        };
    }

    public static string MessageOf(Exception cause) => cause switch
    {
        HoconException or MalformedInputException or IOException or UnauthorizedAccessException => cause.Message,
        // .NET appends the parameter's name, which means nothing to the operator.
        ArgumentException { ParamName: { } name } => cause.Message.Replace($" (Parameter '{name}')", "", StringComparison.Ordinal),
        ArgumentException => cause.Message,
        OutOfMemoryException => "not enough memory. Use a smaller model or fewer threads.",
        InvariantBrokenException => $"{cause.Message} This is a bug in FedActors; FEDACTORS_DEBUG=1 shows the stack trace.",
        _ => $"{cause.Message} ({cause.GetType().Name}; FEDACTORS_DEBUG=1 shows the stack trace.)",
    };
}

internal enum HostExit
{
    /// <summary>The process was stopped, or its run has ended.</summary>
    Done = 0,

    /// <summary>The run failed, or an internal error occurred.</summary>
    Failed = 1,

    /// <summary>The command line or the configuration is invalid.</summary>
    Usage = 2,

    /// <summary>
    /// The kit, the data or the store is missing, damaged or unusable, or a peer has permanently refused this process.
    /// </summary>
    Refused = 3,
}
