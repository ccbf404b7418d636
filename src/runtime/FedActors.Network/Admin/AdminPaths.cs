namespace FedActors.Network.Admin;

internal static class AdminPaths
{
    public const string Status = "/v1/status";
    public const string Members = "/v1/members";
    public const string Catalogue = "/v1/catalogue";
    public const string Machine = "/v1/machine";
    public const string Statement = "/v1/statement";
    public const string Runs = "/v1/runs";
    public const string Results = "/v1/results";
    public const string Projects = "/v1/projects";
    public const string Audit = "/v1/audit";
    public const string OpenApi = "/v1/openapi.json";

    /// <summary>The route for starting a concurrent run.</summary>
    public const string StartNow = "/v1/concurrent-runs";

    /// <summary>
    /// The route from which a node gets the current run's description, and to which the node sends a description of its data
    /// table.
    /// </summary>
    public const string Brief = "/v1/brief";

    /// <summary>The route for uploading a run's initial weights by digest, as a safetensors file without metadata.</summary>
    public const string FirstModels = "/v1/first-models";

    /// <summary>The upload of a run's code. Nodes download it as a blob.</summary>
    public const string Code = "/v1/code";

    /// <summary>The inputs and outputs on which the sites last agreed for a request.</summary>
    public const string Shapes = "/v1/shapes";
    public const string Page = "/";

    /// <summary>The route for the dashboard's data. The data format is stable only within one release.</summary>
    public const string PageData = "/v1/page";

    /// <summary>The route for the configuration that the dashboard proposes for the next run.</summary>
    public const string PageNextRun = "/v1/page/next-run";

    /// <summary>The route for the <see cref="RunReport"/> of an ended run.</summary>
    public const string PageReport = "/v1/page/report";
    public const string Health = "/healthz";
    public const string Metrics = "/metrics";

    public static string Rounds(string run, int from = 1, int count = 100) => $"{Runs}/{Uri.EscapeDataString(run)}/rounds?from={from}&count={count}";

    /// <param name="counted">Whether to also return the last round in which the calling site's update was counted.</param>
    public static string Model(string run, int? round = null, bool counted = false) => $"{Runs}/{Uri.EscapeDataString(run)}/model{(round is not null ? $"?round={round}" : counted ? "?counted=true" : "")}";

    public static string ModelFile(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/model.safetensors";

    public static string Report(string run) => $"{PageReport}?run={Uri.EscapeDataString(run)}";

    public static string FinalModel(string run, string? analysis) =>
        $"{Runs}/{Uri.EscapeDataString(run)}/final-model"
        + (analysis is null ? "" : $"?analysis={Uri.EscapeDataString(analysis)}");

    public static string StatusOf(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/status";

    public static string MembersOf(string? run) => run is null ? Members : $"{Members}?run={Uri.EscapeDataString(run)}";

    public static string Failures(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/failures";

    public static string Centres(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/centres";

    public static string Schema(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/schema";

    public static string Statistics(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/statistics";

    /// <param name="run">The run's name; null for the newest analysis run.</param>
    public static string ResultOf(string? run, bool waits) =>
        $"{Results}?wait={(waits ? "true" : "false")}{(run is null ? "" : $"&run={Uri.EscapeDataString(run)}")}";

    public static string Restart(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/restart";

    public static string Instruction(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/instruction";

    public static string Steering(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/steering";

    public static string Scenario(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/scenario";

    public static string Line(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/line";

    public static string Wish(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/wish";

    public static string Delete(string run) => $"{Runs}/{Uri.EscapeDataString(run)}/delete";

    public static string RunsOf(RunFilter filter)
    {
        static string Part(string name, object? value) => value is null ? "" : $"&{name}={Uri.EscapeDataString($"{value}")}";
        return $"{Runs}?sub-runs={(filter.HasSubRuns ? "true" : "false")}{Part("state", filter.State)}{Part("kind", filter.Kind)}"
            + Part("project", filter.Project)
            + $"{Part("owner", filter.Owner)}{Part("prefix", filter.Prefix)}{Part("before", filter.Before)}{Part("limit", filter.Limit)}";
    }
}
