namespace FedActors.Seed.State;

/// <summary>Something that an operator should look at. A new kind has to say what is the matter, whom it concerns, and what to do.</summary>
internal abstract record Alarm
{
    private Alarm()
    {
    }

    /// <summary>The word of the log's event, for programs.</summary>
    public abstract string Event { get; }

    /// <summary>What is the matter, as a clause.</summary>
    public abstract string Cause { get; }

    /// <summary>Whom it concerns, as a sentence without its point.</summary>
    public abstract string Concerns { get; }

    /// <summary>What to do, as a clause.</summary>
    public abstract string Next { get; }

    /// <summary>All of it in a line.</summary>
    public sealed override string ToString() => $"{Event}: {Cause.TrimEnd('.')}. {Concerns}. What to do: {Next}.";

    public sealed record StoreLost(string Reason) : Alarm
    {
        public override string Event => "store-lost";

        public override string Cause => $"the store does not answer: {Reason}";

        public override string Concerns => "No round is committed, and another seed leads if it reaches the store";

        public override string Next => "see that the database runs and that this machine reaches it (seed-node.store); the seed goes on by itself";
    }

    /// <summary>A full disk is read and keeps its lease: nothing else shows that it takes no round.</summary>
    /// <param name="Run">The name of a concurrent run; null for the run of the queue.</param>
    public sealed record StoreTrouble(int Round, string Reason, DateTimeOffset Since, string? Run = null) : Alarm
    {
        public override string Event => "store-trouble";

        public override string Cause => $"the store has not taken round {Round}{(Run is null ? "" : $" of run {Run}")} since {Since:u}: {Reason}";

        public override string Concerns => "The whole run stands still; nodes keep what they have trained";

        public override string Next => "make room there, or mend what it names; it is tried again each second";
    }

    public sealed record AboveLost(string Address, string Reason, DateTimeOffset Since) : Alarm
    {
        public override string Event => "above-lost";

        public override string Cause => $"the run above has not been reached since {Since:u}: {Reason}";

        public override string Concerns => "This region is missing there; its centres wait";

        public override string Next => $"ask the operators of {Address} whether it runs, and see that the line to it is open; the region comes back by itself";
    }

    /// <param name="Run">The run above.</param>
    public sealed record NoSchema(string Run) : Alarm
    {
        public override string Event => "no-schema";

        public override string Cause => $"run {Run} has no schema, by which the tables of a region are read";

        public override string Concerns => "The region's centres with tables do not take part";

        public override string Next => "ask the operators above to write data.schema into the file of that run";
    }

    /// <param name="Run">The run above, which the region cannot train.</param>
    public sealed record PassedOver(string Run, string Reason) : Alarm
    {
        public override string Event => "passed-over";

        public override string Cause => $"run {Run} is passed over: {Reason}";

        public override string Concerns => "This region is missing in that run; its centres wait";

        public override string Next => "nothing, and the region takes part in the next run that fits; or mend what is named and start its seeds again";
    }

    /// <param name="Finding">What was found of the certificate, its key or the lists beside it, with what mends it.</param>
    public sealed record Kit(string Finding) : Alarm
    {
        public override string Event => "kit";

        public override string Cause => Finding;

        public override string Concerns => "Nodes, operators and other seeds judge this seed by its kit";

        public override string Next => "mend it as it says; files that are copied over the old ones count within a second, without a restart";
    }

    /// <param name="Reason">Which receiver takes no figures, and why.</param>
    public sealed record Export(string Reason) : Alarm
    {
        public override string Event => "export-trouble";

        public override string Cause => Reason;

        public override string Concerns => "Figures are missing there; the run goes on";

        public override string Next => "mend what it names: what is missing is delivered then";
    }
}
