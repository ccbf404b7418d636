namespace FedActors.Seed.State;

/// <summary>A condition that needs an operator's attention. Every alarm states its cause, its impact and the fix.</summary>
internal abstract record Alarm
{
    private Alarm()
    {
    }

    /// <summary>The name of the corresponding log event.</summary>
    public abstract string Event { get; }

    /// <summary>The cause, as a clause.</summary>
    public abstract string Cause { get; }

    /// <summary>The impact, as a sentence without a full stop.</summary>
    public abstract string Concerns { get; }

    /// <summary>The fix, as a clause.</summary>
    public abstract string Next { get; }

    /// <summary>Formats the alarm as one line.</summary>
    public sealed override string ToString() => $"{Event}: {Cause.TrimEnd('.')}. {Concerns}. What to do: {Next}.";

    public sealed record StoreLost(string Reason) : Alarm
    {
        public override string Event => "store-lost";

        public override string Cause => $"the store is not responding: {Reason}";

        public override string Concerns => "No round can be committed. Another seed node takes over if it can reach the store";

        public override string Next => "check that the database is running and reachable from this machine (seed-node.store); "
            + "the seed node recovers automatically";
    }

    public sealed record StoreUnconfirmed(string Reason) : Alarm
    {
        public override string Event => "store-unconfirmed";

        public override string Cause => Reason;

        public override string Concerns => "No round is committed, and no result is released";

        public override string Next => "restore the database's replication (see pg_stat_replication on the primary); the seed "
            + "node then recovers automatically";
    }

    /// <summary>
    /// An alarm raised when the store rejects writes. No other alarm covers this case, because a store on a full disk still
    /// serves reads and the leader keeps its lease.
    /// </summary>
    /// <param name="Run">The name of a concurrent run, or null for the queue's run.</param>
    public sealed record StoreTrouble(int Round, string Reason, DateTimeOffset Since, string? Run = null) : Alarm
    {
        public override string Event => "store-trouble";

        public override string Cause => $"the store has not accepted round {Round}{(Run is null ? "" : $" of run {Run}")} since "
            + $"{Since:u}: {Reason}";

        public override string Concerns => "The run is stalled; nodes keep their updates";

        public override string Next => "free disk space or fix the reported error; the commit is retried every second";
    }

    public sealed record RecordTrouble(string Reason) : Alarm
    {
        public override string Event => "store-trouble";

        public override string Cause => $"the state of the runs cannot be read or written: {Reason}";

        public override string Concerns => "No run can begin or end";

        public override string Next => "free disk space or fix the reported error; the seed node retries twice a second";
    }

    /// <summary>The run in the seed node's settings has ended, and its file has changed since.</summary>
    public sealed record RunFile(string Run, string Conflict) : Alarm
    {
        public override string Event => "run-file";

        public override string Cause => $"run {Run} has ended and is not repeated: {Conflict}";

        public override string Concerns => "The changed settings have no effect; other runs are not affected";

        public override string Next => "edit the run file and restart the seed node";
    }

    public sealed record Outdated(OutdatedResult Result) : Alarm
    {
        public override string Event => "result-outdated";

        public override string Cause => Result.Cause;

        public override string Concerns => "Its model, scores and report describe the earlier tables";

        public override string Next => Result.Remedy;
    }

    public sealed record AboveLost(string Address, string Reason, DateTimeOffset Since) : Alarm
    {
        public override string Event => "above-lost";

        public override string Cause => $"the parent run has been unreachable since {Since:u}: {Reason}";

        public override string Concerns => "This region is missing from the parent run, and its sites are waiting";

        public override string Next => $"ask the operators of {Address} whether their seed nodes are running, and check the "
            + "network connection; the region reconnects automatically";
    }

    /// <param name="Run">The parent run.</param>
    public sealed record NoSchema(string Run) : Alarm
    {
        public override string Event => "no-schema";

        public override string Cause => $"run {Run} has no schema, which a region needs to read its tables";

        public override string Concerns => "The region's sites that have tabular data cannot take part";

        public override string Next => "ask the parent federation's operators to set data.schema in that run's file";
    }

    /// <param name="Run">The parent run that the region cannot take part in.</param>
    public sealed record PassedOver(string Run, string Reason) : Alarm
    {
        public override string Event => "passed-over";

        public override string Cause => $"run {Run} is skipped: {Reason}";

        public override string Concerns => "This region is missing from that run, and its sites are waiting";

        public override string Next => "wait for the next compatible run, or fix the reported problem and restart the region's "
            + "seed nodes";
    }

    /// <param name="Finding">A description of the problem with the kit's certificate, key or lists, and how to fix it.</param>
    public sealed record Kit(string Finding) : Alarm
    {
        public override string Event => "kit";

        public override string Cause => Finding;

        public override string Concerns => "Nodes, operators and other seed nodes can authenticate this seed node only while "
            + "its kit is valid";

        public override string Next => "apply the fix described in this alarm; replaced kit files take effect within a second, "
            + "without a restart";
    }

    /// <param name="Finding">The renewals or members' certificates that end soon, and the command that extends them.</param>
    public sealed record Expiry(string Finding) : Alarm
    {
        public override string Event => "kit";

        public override string Cause => Finding;

        public override string Concerns => "A kit whose certificate has expired is refused until it is renewed";

        public override string Next => "run that command where the certificate authority is; no restart is needed";
    }

    /// <param name="Reason">The export destination that is failing, and the cause.</param>
    public sealed record Export(string Reason) : Alarm
    {
        public override string Event => "export-trouble";

        public override string Cause => Reason;

        public override string Concerns => "Metrics are missing from that export; the run continues";

        public override string Next => "fix the reported error; the missing metrics are then delivered";
    }
}
