namespace FedActors.Cli.Failures;

/// <summary>An error as the operator sees it: one message on stderr and an exit code; the stack only where FEDACTORS_DEBUG=1 asks for it.</summary>
internal static class ErrorLine
{
    /// <returns>The exit code that goes with it.</returns>
    public static int Report(Exception error)
    {
        Exception cause = CauseOf(error);
        Print(MessageOf(cause));
        if (Environment.GetEnvironmentVariable("FEDACTORS_DEBUG") == "1")
        {
            Console.Error.WriteLine(error);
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

    public static void Print(string message) => Console.Error.WriteLine($"fedactors: error: {Screen.Printable(message)}");

    private static int CodeOf(Exception cause) => cause switch
    {
        UsageException or HoconException or ArgumentException => ExitCode.Usage,
        MalformedInputException or ProblemException => ExitCode.BadInput,
        OperationCanceledException => ExitCode.Interrupted,
        _ => ExitCode.Failed,
    };

    private static string MessageOf(Exception cause) => cause switch
    {
        UsageException or NoSeedException or DemoFailedException => cause.Message,
        ProblemException problem => $"the seed refused ({problem.Problem.Reason}): {problem.Problem.Detail}",
        OperationCanceledException => "stopped before anything was committed.",
        OutOfMemoryException => "the memory does not suffice. Fewer threads (--threads) or a smaller model need less.",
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
    /// <summary>Done, a stop at a target or a budget included.</summary>
    public const int Done = 0;

    /// <summary>The run failed, or an invariant was found broken.</summary>
    public const int Failed = 1;

    /// <summary>The command line or a configuration is wrong.</summary>
    public const int Usage = 2;

    /// <summary>Data from outside are missing, damaged or unusable.</summary>
    public const int BadInput = 3;

    public const int Interrupted = 130;
}

/// <summary>The command line asks for something that cannot be done; the message says what is allowed.</summary>
internal sealed class UsageException(string message) : Exception(message);
