namespace FedActors.Core.Clients;

/// <summary>The result of a site's round: an update with its metadata, or the reason why there is no update.</summary>
internal abstract record LocalUpdate
{
    private LocalUpdate()
    {
    }

    /// <summary>An update ready to be sent.</summary>
    public sealed record Ready(float[] Values, UpdateNote Note) : LocalUpdate
    {
        /// <summary>The compressed form in which the values are sent, or null if each value is encoded separately.</summary>
        public IEncodedUpdate? Coded { get; init; }

        /// <summary>
        /// The wire encoding of individual values. The values are already rounded to this precision, so encoding is lossless.
        /// </summary>
        public ValueCode Travels { get; init; }

        public bool IsHidden { get; init; }

        /// <summary>The metrics embedded in a masked update, for the site's log.</summary>
        internal IReadOnlyList<NamedMetric>? HiddenMetrics { get; init; }

        /// <summary>The number of bytes sent, excluding the file header.</summary>
        public long BodyBytes => Coded?.BodyBytes ?? (long)Values.Length * UpdateCompression.BitsOf(Travels) / 8;
    }

    /// <summary>The round produced no update.</summary>
    public sealed record None(string Reason) : LocalUpdate
    {
        /// <summary>Why the node was unable to do the work; null if the task itself is the reason.</summary>
        internal NodeFailure? Failure { get; init; }
    }
}

/// <summary>
/// A trained update and the parameters of its task. The update is reused for an equivalent task, even after the node restarts.
/// </summary>
internal sealed record FinishedUpdate(RoundNumber Round, Sha256Digest Model, ulong RunSeed, LocalTraining Local, LocalUpdate.Ready Update)
{
    /// <summary>
    /// The run that the update was trained for, or null if the task did not specify a run. Any site state that was saved with
    /// the update belongs to the same run.
    /// </summary>
    public string? Run { get; init; }

    /// <summary>The fixed-point scale of a region's sum; null for a site's update.</summary>
    internal FixedPointScale? Scale { get; init; }

    /// <summary>The fixed-point encoding of a region's masked sum; null for an unmasked sum or a site's update.</summary>
    internal RingEncoding? Ring { get; init; }

    internal static FinishedUpdate For(ClientMessage.TrainTask task, LocalUpdate.Ready update) =>
        new(task.TrainedFor, task.TrainedFrom, task.RunSeed, task.Local, update)
        {
            Run = task.Terms?.RunId, Scale = task.Region?.Scale, Ring = task.SumRing,
        };

    /// <summary>
    /// Whether this update can be submitted for the given task. The task's attempt number and slot are ignored.
    /// </summary>
    public bool Answers(ClientMessage.TrainTask task) =>
        Round == task.TrainedFor && Model == task.TrainedFrom && RunSeed == task.RunSeed && Local == task.Local && Run == task.Terms?.RunId && Scale == task.Region?.Scale
        && Ring == task.SumRing;
}
