namespace FedActors.Cli.Failures;

/// <summary>Reports an error as one message on standard error and an exit code. FEDACTORS_DEBUG=1 adds the stack trace.</summary>
internal static class ErrorLine
{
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

    public static void Warn(IEnumerable<string> sentences) => Terminal.Errors.WarnAll(sentences);

    public static void Print(string message) => Console.Error.WriteLine($"fedactors: error: {Screen.Printable(message)}");

    private static int CodeOf(Exception cause) => cause switch
    {
        UsageException or HoconException or ArgumentException => ExitCode.Usage,
        RunEndedException { Run.Outcome: RunOutcome.Declined } => ExitCode.Declined,
        RunEndedException { Run.Outcome: RunOutcome.Expired } or PartialResultException => ExitCode.Expired,
        NotAcceptedException { Kind: VerdictKind.Rejected } => ExitCode.Rejected,
        NotAcceptedException => ExitCode.NotJudged,
        RunEndedException or MalformedInputException or ProblemException => ExitCode.BadInput,
        OperationCanceledException => ExitCode.Interrupted,
        _ => ExitCode.Failed,
    };

    private static string MessageOf(Exception cause) => cause switch
    {
        UsageException or NoSeedException or DemoFailedException or RunEndedException or PartialResultException => cause.Message,
        NotAcceptedException => cause.Message,
        ProblemException problem => $"the seed node refused the request ({problem.Problem.Reason}): {problem.Problem.Detail}",
        OperationCanceledException => "stopped before the command finished.",
        OutOfMemoryException => "not enough memory. Use fewer threads (--threads) or a smaller model.",
        HoconException settings => string.Join('\n', [HostFailure.MessageOf(cause), .. SuggestSettings(settings)]),
        _ => HostFailure.MessageOf(cause),
    };

    /// <summary>An unknown setting is often the field's usual word for settings that have other names.</summary>
    private static IEnumerable<string> SuggestSettings(HoconException error) =>
        from each in error.All
        let word = each.Path.Split('.')[^1]
        where each.IsUnknownSetting && SettingSearch.IsTopic(word)
        select $"To find the settings for {word}, run: {CommandText.Of("settings", word)}";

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

    /// <summary>A retrained model is clearly worse, or its rows seem damaged.</summary>
    public const int Rejected = 6;

    /// <summary>A retrained model could not be judged.</summary>
    public const int NotJudged = 7;

    public const int Interrupted = 130;
}

/// <summary>Thrown after a command has printed the verdict on a model that must not replace the last accepted one.</summary>
internal sealed class NotAcceptedException(VerdictKind kind, string message) : Exception(message)
{
    public VerdictKind Kind => kind;
}

/// <summary>Thrown after a command has printed and saved a partial result, so that no script takes it for complete.</summary>
internal sealed class PartialResultException(string message) : Exception(message)
{
    /// <summary>Refuses to save a partial result over the whole model of another run.</summary>
    /// <inheritdoc cref="ThrowIfPartial" path="/param"/>
    public static void KeepWhole(string? directory, string run, string? cause)
    {
        string model = Path.Combine(directory ?? "", SavedModel.FileName);
        if (directory is not null && cause is not null && File.Exists(model)
            && SavedModel.Open(model).Card is { Partial: null } earlier && earlier.RunId != run)
        {
            throw new PartialResultException($"run {run} has only a partial result ({cause}), so {model} was not replaced. To "
                + $"save the result in another directory: {CommandText.Of("results", "--run", run, "--to", "DIR")}");
        }
    }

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
