using System.Text.Json.Nodes;

namespace FedActors.Export.Tests.Mlflow;

/// <summary>A run as the mock server stores it.</summary>
internal sealed record MlflowRun(string Id, string Experiment, string Name)
{
    public Dictionary<string, string> Tags { get; } = [];

    public Dictionary<string, string> Parameters { get; } = [];

    public List<(string Key, int Step, double Value)> Metrics { get; } = [];

    public string Status { get; set; } = "RUNNING";

    public bool IsDeleted { get; set; }

    public IEnumerable<int> StepsOf(string key) => Metrics.Where(metric => metric.Key == key).Select(metric => metric.Step);

    /// <summary>Returns the run as MLflow's API does, with the last value of each metric.</summary>
    public JsonObject ToJson() => new()
    {
        ["info"] = new JsonObject { ["run_id"] = Id, ["status"] = Status, ["lifecycle_stage"] = IsDeleted ? "deleted" : "active" },
        ["data"] = new JsonObject
        {
            ["metrics"] = new JsonArray([.. Metrics.GroupBy(metric => metric.Key).Select(metric => new JsonObject { ["key"] = metric.Key, ["value"] = metric.Last().Value, ["step"] = metric.Max(each => each.Step) })]),
        },
    };
}
