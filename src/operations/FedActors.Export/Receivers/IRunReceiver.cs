namespace FedActors.Export.Receivers;

/// <summary>
/// An external system that receives run metrics. A single thread calls the methods, and retries any call that throws.
/// </summary>
internal interface IRunReceiver : IDisposable
{
    /// <summary>The receiver's name in warnings.</summary>
    string Name { get; }

    /// <summary>
    /// The number of responses received from the external system; one delivery may need several requests. This property is read
    /// from another thread.
    /// </summary>
    long Answers => 0;

    /// <summary>How long shutdown waits for the next response or delivery.</summary>
    TimeSpan SilenceMax => TimeSpan.FromSeconds(4);

    /// <summary>Prepares to export a run. An earlier process may already have exported part of the run.</summary>
    /// <returns>The last round for which the receiver has all metrics, or 0.</returns>
    int Begin(ExportedRun run);

    /// <summary>Writes metrics of the current run, skipping rounds that the receiver already has.</summary>
    void Write(IReadOnlyList<News.Measured> news);

    void End(News.Ended end);
}
