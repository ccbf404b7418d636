namespace FedActors.Reports.Views;

/// <summary>A command with which an operator can act on a cluster's run.</summary>
internal abstract record NextStep
{
    private NextStep()
    {
    }

    /// <summary>Returns the arguments of <c>fedactors</c>. They name the run, so that they cannot act on another one.</summary>
    public abstract IReadOnlyList<string> ListArguments(string run);

    public string Render(string run) => $"fedactors {string.Join(' ', ListArguments(run).Select(QuoteForShell))}";

    private static string QuoteForShell(string argument)
    {
        bool isPlain = argument.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_' or '.' or '/');
        return isPlain ? argument : $"'{argument.Replace("'", "'\\''", StringComparison.Ordinal)}'";
    }

    /// <summary>Continues the run, optionally with a smaller quorum.</summary>
    public sealed record Resume(int? MembersMin = null, int? UploadsMin = null) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) =>
            ["resume", "--run", run, .. ListOption("--members-min", MembersMin), .. ListOption("--uploads-min", UploadsMin)];

        private static string[] ListOption(string name, int? value) => value is null ? [] : [name, $"{value}"];
    }

    /// <summary>Continues the run with a number of sites that the operator must choose.</summary>
    public sealed record ChooseSiteCount : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["resume", "--run", run, "--members-min", "N"];
    }

    /// <summary>Restarts an analysis without these sites, or ends the wait for them.</summary>
    public sealed record ResumeWithout(IReadOnlyList<string> Sites) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) =>
            ["resume", "--run", run, .. Sites.SelectMany(site => new[] { "--without", site })];
    }

    /// <param name="OtherRun">The run to stop, if it is not the one that the advice is about.</param>
    public sealed record Stop(string? OtherRun = null) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["stop", "--run", OtherRun ?? run, "--yes"];
    }

    public sealed record Steer(params IReadOnlyList<string> Options) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["steer", "--run", run, .. Options];
    }

    public sealed record ListMembers : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["members", "--run", run];
    }

    public sealed record ListRunningRuns : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["runs", "--state", "running"];
    }

    public sealed record ShowResults : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["results", "--run", run];
    }

    /// <param name="OtherRun">The run to wait for, if it is not the one that the advice is about.</param>
    public sealed record AwaitResults(string? OtherRun = null) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["results", "--run", OtherRun ?? run, "--wait"];
    }

    public sealed record ExportModel(bool IsPartial = false) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) =>
            ["model", "export", "--run", run, .. IsPartial ? ["--partial"] : (string[])[], "--to", "model.safetensors"];
    }

    public sealed record Retrain : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["retrain", run];
    }

    public sealed record StartNextRun : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["start", "FILE.conf"];
    }

    public sealed record RestoreNode(string Folder, string Site) : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["local", Folder, "restore", Site];
    }

    public sealed record StartNode : NextStep
    {
        public override IReadOnlyList<string> ListArguments(string run) => ["node", "--kit", "DIR"];
    }
}
