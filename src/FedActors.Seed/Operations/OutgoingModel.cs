namespace FedActors.Seed.Operations;

/// <param name="Round">Null for the model that the run exports.</param>
internal sealed record ModelOrder(string Run, int? Round = null)
{
    /// <summary>Whether a site that has taken part asks for the model of the ended run.</summary>
    public bool IsFinal { get; init; }

    /// <summary>The name of the model if the run has fitted several; otherwise null.</summary>
    public string? Analysis { get; init; }
}

/// <summary>A model file that is ready to be sent.</summary>
/// <param name="Source">What must be closed after sending; null for nothing.</param>
internal sealed record OutgoingModel(long Length, Action<Stream> Write, IDisposable? Source = null)
{
    public OutgoingModel(byte[] file)
        : this(file.Length, stream => stream.Write(file))
    {
    }

    public static (OutgoingModel?, Problem?) Refuse(int status, string reason, string detail) =>
        (null, new Problem(status, reason, detail, Retryable: false));
}
