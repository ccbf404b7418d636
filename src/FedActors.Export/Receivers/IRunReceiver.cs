namespace FedActors.Export.Receivers;

/// <summary>Somebody outside who is told how runs go. Used by one thread, which tries again what throws.</summary>
internal interface IRunReceiver : IDisposable
{
    /// <summary>What it is, for the sentence that says what ails it.</summary>
    string Name { get; }

    /// <summary>How many of its requests were answered; read from another thread. One delivery may take several.</summary>
    long Answers => 0;

    /// <summary>How long a process that ends waits for the next answer or delivery.</summary>
    TimeSpan SilenceMax => TimeSpan.FromSeconds(4);

    /// <summary>Gets ready for a run, which an earlier process may have told of before.</summary>
    /// <returns>The last round of which it knows everything; 0 for none.</returns>
    int Begin(ExportedRun run);

    /// <summary>Takes figures of that run. Those of a round that it knows already are passed over.</summary>
    void Write(IReadOnlyList<News.Measured> news);

    void End(News.Ended end);
}
