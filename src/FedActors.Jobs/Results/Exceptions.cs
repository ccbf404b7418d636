namespace FedActors;

/// <summary>A job, its sites or its rows are invalid. Nothing has been trained.</summary>
public sealed class InvalidJobException : FedActorsException
{
    /// <summary>Creates the exception, whose message has a line for each cause.</summary>
    public InvalidJobException(IReadOnlyList<string> causes, Exception? cause = null)
        : base(string.Join('\n', causes), cause) => Causes = causes;

    /// <summary>Each cause, with its fix.</summary>
    public IReadOnlyList<string> Causes { get; }
}

/// <summary>A run cannot use its data or its code, or has ended without a result.</summary>
/// <inheritdoc cref="InvalidModelException" path="/param"/>
public sealed class RunFailedException(string message, Exception? cause = null) : FedActorsException(message, cause);

/// <summary>A kit is unusable, no seed node answers, or a seed node refuses a request.</summary>
/// <inheritdoc cref="InvalidModelException" path="/param"/>
public sealed class ClusterException(string message, Exception? cause = null) : FedActorsException(message, cause);
