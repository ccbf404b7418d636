using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Shared;

namespace FedActors.Export.Tests.Mlflow;

/// <summary>A mock MLflow tracking server on loopback that records what it receives.</summary>
internal sealed class MlflowMock : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Thread _thread;

    public MlflowMock(int? port = null)
    {
        Port = port ?? FreePorts.Take();
        _listener.Prefixes.Add($"http://127.0.0.1:{Port}/");
        _listener.Start();
        _thread = new Thread(Serve) { IsBackground = true };
        _thread.Start();
    }

    public int Port { get; }

    public string Address => $"http://127.0.0.1:{Port}";

    public List<string> Experiments { get; } = [];

    /// <summary>The delay before each response.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Whether the server responds to metrics with status 503.</summary>
    public bool RefusesMetrics { get; init; }

    public string? DeletedExperiment { get; init; }

    public HashSet<string?> Workspaces { get; } = [];

    public List<MlflowRun> Runs { get; } = [];

    /// <summary>The number of requests that marked a run as ended.</summary>
    public int Ends { get; private set; }

    /// <summary>The credentials that requests have presented.</summary>
    public HashSet<string?> Credentials { get; } = [];

    public void Dispose()
    {
        _listener.Close();
        _thread.Join();
    }

    private void Serve()
    {
        try
        {
            while (true)
            {
                HttpListenerContext request = _listener.GetContext();
                Thread.Sleep(Delay);
                lock (Runs)
                {
                    Credentials.Add(request.Request.Headers["Authorization"]);
                    Workspaces.Add(request.Request.Headers["X-MLFLOW-WORKSPACE"]);
                    using var reader = new StreamReader(request.Request.InputStream);
                    string text = reader.ReadToEnd();
                    (int code, JsonNode answer) = Answer(request.Request.Url!.AbsolutePath.Replace("/api/2.0/mlflow/", "", StringComparison.Ordinal), request.Request, text.Length == 0 ? new JsonObject() : JsonNode.Parse(text)!);
                    request.Response.StatusCode = code;
                    using var writer = new StreamWriter(request.Response.OutputStream);
                    writer.Write(answer.ToJsonString());
                }
            }
        }
        catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
        {
            // The listener was closed.
        }
    }

    private (int Code, JsonNode Answer) Answer(string path, HttpListenerRequest request, JsonNode body)
    {
        if (RefusesMetrics && body["metrics"] is not null)
        {
            return (503, new JsonObject());
        }

        MlflowRun? run = Runs.FirstOrDefault(known => known.Id == ((string?)body["run_id"] ?? request.QueryString["run_id"]));
        switch (path)
        {
            case "experiments/get-by-name": return Experiment(Experiments.IndexOf(request.QueryString["experiment_name"]!));
            case "experiments/get": return Experiment(int.Parse(request.QueryString["experiment_id"]!, CultureInfo.InvariantCulture));
            case "runs/get" when run is not null: return (200, new JsonObject { ["run"] = run.ToJson() });
            case not null when run is { IsDeleted: true }: return (400, new JsonObject { ["error_code"] = "INVALID_PARAMETER_VALUE" });
            case "experiments/create":
                Experiments.Add((string)body["name"]!);
                return (200, new JsonObject { ["experiment_id"] = $"{Experiments.Count - 1}" });
            case "runs/create":
                run = new MlflowRun($"run-{Runs.Count}", (string)body["experiment_id"]!, (string)body["run_name"]!);
                foreach (JsonNode? tag in body["tags"]!.AsArray())
                {
                    run.Tags[(string)tag!["key"]!] = (string)tag["value"]!;
                }

                Runs.Add(run);
                return (200, new JsonObject { ["run"] = run.ToJson() });
            case "runs/search":
                return (200, new JsonObject { ["runs"] = new JsonArray([.. Runs.Where(known => (string)body["filter"]! == $"tags.`fedactors.run` = '{known.Tags["fedactors.run"]}'").Select(known => known.ToJson())]) });
            case "runs/log-batch" when run is not null:
                JsonArray metrics = body["metrics"]?.AsArray() ?? [], parameters = body["params"]?.AsArray() ?? [];
                if (metrics.Count > 1000 || parameters.Count > 100)
                {
                    return (400, new JsonObject { ["error_code"] = "INVALID_PARAMETER_VALUE" });
                }

                string[] keys = [.. run.Metrics.Select(metric => metric.Key).Concat(metrics.Select(metric => (string)metric!["key"]!)).Distinct()];
                if (keys.Any(key => keys.Any(other => other.StartsWith($"{key}/", StringComparison.Ordinal))))
                {
                    // MLflow stores each metric in a file named after it.
                    return (500, new JsonObject { ["error_code"] = "INTERNAL_ERROR" });
                }

                run.Metrics.AddRange(metrics.Select(metric => ((string)metric!["key"]!, (int)metric["step"]!, (double)metric["value"]!)));
                foreach (JsonNode? parameter in parameters)
                {
                    run.Parameters[(string)parameter!["key"]!] = (string)parameter["value"]!;
                }

                return (200, new JsonObject());
            case "runs/set-tag" when run is not null:
                run.Tags[(string)body["key"]!] = (string)body["value"]!;
                return (200, new JsonObject());
            case "runs/update" when run is not null:
                run.Status = (string)body["status"]!;
                Ends += body["end_time"] is null ? 0 : 1;
                return (200, new JsonObject());
            default: return (404, "a page that says so");
        }
    }

    private (int Code, JsonNode Answer) Experiment(int id) => Experiments.ElementAtOrDefault(id) is { } name
        ? (200, new JsonObject { ["experiment"] = new JsonObject { ["experiment_id"] = $"{id}", ["name"] = name, ["lifecycle_stage"] = name == DeletedExperiment ? "deleted" : "active" } })
        : (404, new JsonObject { ["error_code"] = "RESOURCE_DOES_NOT_EXIST" });
}
