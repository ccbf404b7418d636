namespace FedActors;

/// <summary>A job, its sites or its rows are invalid. Nothing has been trained.</summary>
public sealed class InvalidJobException : FedActorsException
{
    internal InvalidJobException(IReadOnlyList<string> causes, Exception? cause = null)
        : base(string.Join('\n', causes), cause) => Causes = causes;

    /// <summary>Each cause, with its fix.</summary>
    public IReadOnlyList<string> Causes { get; }
}

/// <summary>A run cannot use its data or its code, or has ended without a result.</summary>
public sealed class RunFailedException : FedActorsException
{
    internal RunFailedException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }
}

/// <summary>A kit is unusable, no seed node answers, or a seed node refuses a request.</summary>
public sealed class ClusterException : FedActorsException
{
    internal ClusterException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
