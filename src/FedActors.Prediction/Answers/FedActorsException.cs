namespace FedActors;

/// <summary>The base of the exceptions that FedActors throws for a bad job, model, table or connection.</summary>
public abstract class FedActorsException : Exception
{
    private protected FedActorsException(string message, Exception? cause)
        : base(message, cause)
    {
    }
}

/// <summary>A model is missing or damaged, or does not fit the rows or the network that it is used with.</summary>
/// <param name="message">The cause and the fix.</param>
/// <param name="cause">The underlying exception, if there is one.</param>
public sealed class InvalidModelException(string message, Exception? cause = null) : FedActorsException(message, cause);
