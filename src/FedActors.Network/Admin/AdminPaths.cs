namespace FedActors.Network.Admin;

internal static class AdminPaths
{
    public const string Status = "/v1/status";
    public const string Members = "/v1/members";
    public const string Runs = "/v1/runs";
    public const string Results = "/v1/results";

    /// <summary>Where an operator posts a run that is to begin now. A seed of an earlier release has no such address, so it cannot queue the run.</summary>
    public const string StartNow = "/v1/concurrent-runs";

    /// <summary>What the run that is led wants of a node with a table, and where the node says what its table is like.</summary>
    public const string Brief = "/v1/brief";

    /// <summary>Where an operator puts the weights that a run starts from, under their digest: a safetensors file without notes.</summary>
    public const string FirstModels = "/v1/first-models";
    public const string Page = "/";

    /// <summary>What the page shows; for the page of the same release.</summary>
    public const string PageData = "/v1/page";

    /// <summary>The configuration that the page offers for the next run.</summary>
    public const string PageNextRun = "/v1/page/next-run";

    /// <summary>The files of a finished study's report.</summary>
    public const string PageReport = "/v1/page/report";
    public const string Health = "/healthz";
    public const string Metrics = "/metrics";

    public static string Rounds(string run, int from = 1, int count = 100) => $"{Runs}/{Uri.EscapeDataString(run)}/rounds?from={from}&count={count}";

    /// <param name="counted">Whether a site asks which of its updates has counted last.</param>
    public static string Model(string run, int? round = null, bool counted = false) => $"{Runs}/{Uri.EscapeDataString(run)}/model{(round is not null ? $"?round={round}" : counted ? "?counted=true" : "")}";

    public static string StatusOf(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/status";

    public static string MembersOf(string? run) => run is null ? Members : $"{Members}?run={Uri.EscapeDataString(run)}";

    public static string Centres(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/centres";

    public static string Schema(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/schema";

    public static string Statistics(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/statistics";

    /// <param name="run">Null for the newest run of analyses.</param>
    public static string ResultOf(string? run, bool waits) =>
        $"{Results}?wait={(waits ? "true" : "false")}{(run is null ? "" : $"&run={Uri.EscapeDataString(run)}")}";

    public static string Restart(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/restart";

    public static string Wish(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/wish";
}
