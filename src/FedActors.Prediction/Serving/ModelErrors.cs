namespace FedActors.Serving;

internal static class ModelErrors
{
    /// <summary>Turns the internal exceptions about a model into the public one.</summary>
    public static T Translate<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error)
            when (error is MalformedInputException or UsageException or IOException or UnauthorizedAccessException)
        {
            throw new InvalidModelException(error.Message, error);
        }
    }
}
