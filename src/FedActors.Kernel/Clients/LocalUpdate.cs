namespace FedActors.Core.Clients;

/// <summary>What a centre's round produced: an update with its note, or the reason why there is none.</summary>
public abstract record LocalUpdate
{
    private LocalUpdate()
    {
    }

    /// <summary>An update ready to be sent.</summary>
    public sealed record Ready(float[] Values, UpdateNote Note) : LocalUpdate
    {
        /// <summary>The values in the fewer bytes in which they travel; null where they travel one by one.</summary>
        public IEncodedUpdate? Coded { get; init; }

        /// <summary>How single values travel: they are rounded already, so that none changes by it.</summary>
        public ValueCode Travels { get; init; }

        public bool IsHidden { get; init; }

        /// <summary>The metrics within a hidden update, for the site's log.</summary>
        internal IReadOnlyList<NamedMetric>? HiddenMetrics { get; init; }

        /// <summary>How many bytes travel, the file's head aside.</summary>
        public long BodyBytes => Coded?.BodyBytes ?? (long)Values.Length * UpdateCompression.BitsOf(Travels) / 8;
    }

    /// <summary>No update.</summary>
    public sealed record None(string Reason) : LocalUpdate;
}

/// <summary>A trained update and the question it answers: the same question again needs no training, not even in the next life of the node.</summary>
public sealed record FinishedUpdate(RoundNumber Round, Sha256Digest Model, ulong RunSeed, LocalTraining Local, LocalUpdate.Ready Update)
{
    /// <summary>The run it was trained for; null where the task did not say it. What a centre keeps beside its update is that run's.</summary>
    public string? Run { get; init; }

    /// <summary>The scale of a region's sum; null for a centre's update.</summary>
    internal FixedPointScale? Scale { get; init; }

    /// <summary>The ring of a region's masked sum; null where that is in the clear, and for a centre's update.</summary>
    internal RingEncoding? Ring { get; init; }

    internal static FinishedUpdate For(ClientMessage.TrainTask task, LocalUpdate.Ready update) =>
        new(task.TrainedFor, task.TrainedFrom, task.RunSeed, task.Local, update)
        {
            Run = task.Terms?.RunId, Scale = task.Region?.Scale, Ring = task.SumRing,
        };

    /// <summary>Whether this is what the task asks for; which attempt and which slot ask makes no difference.</summary>
    public bool Answers(ClientMessage.TrainTask task) =>
        Round == task.TrainedFor && Model == task.TrainedFrom && RunSeed == task.RunSeed && Local == task.Local && Run == task.Terms?.RunId && Scale == task.Region?.Scale
        && Ring == task.SumRing;
}
