namespace FedActors.Reports.Views;

// Notices of the steps before the first round.
internal abstract partial record RunNotice
{
    private const string NoCommonColumns =
        "the sites could not establish a common set of columns; the operators can see the reason";

    public sealed record TablesDiffer(string Reason) : RunNotice
    {
        public override string Cause => $"the sites' tables are incompatible: {Reason}";

        public override string CauseForSites => NoCommonColumns;

        public override Advice Next =>
            $"fix the incompatible table and restart that site's node; the other nodes will wait. "
            + $"`fedactors data show FILE` shows how a node reads a table";
    }

    public sealed record ColumnsAreAdded : RunNotice
    {
        public override string Cause => "the sites are computing their column sums";

        public override string CauseForSites => Cause;

        public override Advice Next => $"no action is needed: the first round will start shortly";
    }

    public sealed record ColumnsNotAdded(string Reason) : RunNotice
    {
        public override string Cause => $"failed to compute the sites' column sums: {Reason.TrimEnd('.')}";

        public override string CauseForSites => NoCommonColumns;

        public override bool IsFailure => true;

        public override Advice Next =>
            $"fix the problem at the site; if the reason is `policy: runs`, add this run's name to that site's node.policy.runs. "
            + $"The step is retried for two minutes. After that, if a site has refused, the columns are determined again "
            + $"without that site; otherwise each site scales numeric columns using only its own rows";
    }

    public sealed record Validating(string Step) : RunNotice
    {
        public override string Cause => $"{CauseForSites}: {Step}";

        public override string CauseForSites => "cross-validating the model before training";

        public override Advice Next =>
            $"no action is needed unless the run is waiting for a node; {ShowWhoIsAway}. {new NextStep.AwaitResults()} shows "
            + $"the scores, and {new NextStep.ChooseSiteCount()} continues with N sites";
    }
}
