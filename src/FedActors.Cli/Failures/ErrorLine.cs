namespace FedActors.Cli.Failures;

/// <summary>Reports an error as one message on standard error and an exit code. FEDACTORS_DEBUG=1 adds the stack trace.</summary>
internal static class ErrorLine
{
    private static string? s_lastWarning;

    /// <returns>The exit code for the error.</returns>
    public static int Report(Exception error)
    {
        Exception cause = CauseOf(error);
        Print(MessageOf(cause));
        if (Environment.GetEnvironmentVariable("FEDACTORS_DEBUG") == "1")
        {
            Console.Error.WriteLine($"{error}");
        }

        return CodeOf(cause);
    }

    public static void Warn(IEnumerable<string> sentences)
    {
        foreach (string sentence in sentences)
        {
            Console.Error.WriteLine($"fedactors: warning: {Screen.Printable(sentence)}");
        }
    }

    /// <summary>Warns unless the last such warning was the same, as in a command that polls.</summary>
    public static void WarnOnce(string sentence) =>
        Warn(Interlocked.Exchange(ref s_lastWarning, sentence) == sentence ? [] : [sentence]);

    public static void Print(string message) => Console.Error.WriteLine($"fedactors: error: {Screen.Printable(message)}");

    private static int CodeOf(Exception cause) => cause switch
    {
        UsageException or HoconException or ArgumentException => ExitCode.Usage,
        RunEndedException ended => ended.Code,
        PartialResultException => ExitCode.Expired,
        MalformedInputException or ProblemException => ExitCode.BadInput,
        OperationCanceledException => ExitCode.Interrupted,
        _ => ExitCode.Failed,
    };

    private static string MessageOf(Exception cause) => cause switch
    {
        UsageException or NoSeedException or DemoFailedException or RunEndedException or PartialResultException => cause.Message,
        ProblemException problem => $"the seed node refused the request ({problem.Problem.Reason}): {problem.Problem.Detail}",
        OperationCanceledException => "stopped before the command finished.",
        OutOfMemoryException => "not enough memory. Use fewer threads (--threads) or a smaller model.",
        _ => HostFailure.MessageOf(cause),
    };

    private static Exception CauseOf(Exception error) => error switch
    {
        AggregateException { InnerExceptions.Count: 1 } many => CauseOf(many.InnerExceptions[0]),
        System.Reflection.TargetInvocationException { InnerException: { } inner } => CauseOf(inner),
        TypeInitializationException { InnerException: { } inner } => CauseOf(inner),
        _ => error,
    };
}

internal static class ExitCode
{
    /// <summary>Success. This includes a run that stopped because it reached a target or used up a budget.</summary>
    public const int Done = 0;

    /// <summary>The run failed, or an invariant was violated.</summary>
    public const int Failed = 1;

    /// <summary>The command line or a configuration is invalid.</summary>
    public const int Usage = 2;

    /// <summary>Input data are missing, damaged or unusable.</summary>
    public const int BadInput = 3;

    /// <summary>Sites have declined the run that the command waited for.</summary>
    public const int Declined = 4;

    /// <summary>The run has exceeded <c>run.wait-max</c> or spent its unmaskings. Its result, if any, is partial.</summary>
    public const int Expired = 5;

    public const int Interrupted = 130;
}

/// <summary>The run that a command waited for has ended without finishing.</summary>
internal sealed class RunEndedException(RunStatus run) : Exception($"run {run.RunId}: {run.Detail}. What to do: {run.Next}.")
{
    public RunStatus Run => run;

    public int Code =>
        run.Outcome switch
        {
            RunOutcome.Declined => ExitCode.Declined,
            RunOutcome.Expired => ExitCode.Expired,
            _ => ExitCode.BadInput,
        };
}

/// <summary>Thrown after a command has printed and saved a partial result, so that no script takes it for complete.</summary>
internal sealed class PartialResultException(string message) : Exception(message)
{
    /// <inheritdoc cref="ThrowIfPartial"/>
    public static void WarnIfPartial(string? run, string? cause) =>
        ErrorLine.Warn(cause is null ? [] : [$"the model of run {run} is a partial result ({cause})."]);

    /// <param name="cause">Why the run's result is partial; null if it is not.</param>
    public static void ThrowIfPartial(string run, string? cause)
    {
        if (cause is not null)
        {
            throw new PartialResultException(
                $"run {run} has only a partial result ({cause}). `fedactors status --run {run}` shows why, and how to continue.");
        }
    }
}

/// <summary>The command line is invalid. The message explains what is allowed.</summary>
internal sealed class UsageException(string message) : Exception(message);
