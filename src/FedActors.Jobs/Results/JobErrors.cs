namespace FedActors.Jobs;

/// <summary>Turns the internal exceptions of an operation into public ones.</summary>
internal static class JobErrors
{
    public static T Translate<T>(Func<T> operation)
    {
        try
        {
            return operation();
        }
        catch (Exception error) when (FindPublic(error) is { } known)
        {
            throw known;
        }
    }

    /// <summary>Returns null if the exception is not one of the internal kinds.</summary>
    public static FedActorsException? FindPublic(Exception error) => error switch
    {
        HoconException settings => new InvalidJobException([.. settings.All.Select(Describe)], error),
        UsageException => new InvalidJobException([error.Message], error),
        ProblemException { Problem: { Reason: Reasons.BadSettings, Detail: var detail } } =>
            new InvalidJobException([detail], error),
        ProblemException or NoSeedException => new ClusterException(error.Message, error),
        MalformedInputException or RunEndedException or TrainerException => new RunFailedException(error.Message, error),
        _ => null,
    };

    /// <summary>A setting from code has no line to point at.</summary>
    private static string Describe(HoconException error) =>
        error.Origin.Line > 0 || error.Path is "" ? error.Message : $"{error.Path}: {error.Problem}";
}
