using System.Text.Json.Nodes;

namespace FedActors.Export.Mlflow;

/// <summary>
/// Exports each run to an MLflow run: its settings as parameters, its metrics by round, its final status and its model digest.
/// </summary>
internal sealed class MlflowReceiver(MlflowSettings settings) : IRunReceiver
{
    private const string IdentityTag = "fedactors.run", ModelTag = "fedactors.model";

    // MLflow's limits for one request.
    private const int MetricsMax = 1000, ParametersMax = 100, ValueMax = 500;

    private readonly MlflowServer _server = new(settings);
    private LastRounds _known = new();
    private ExportedRun? _run;
    private string _id = "";
    private bool _isNew, _isDeleted;

    public string Name => $"MLflow at {_server.Address}";

    public long Answers => _server.Answers;

    public TimeSpan SilenceMax => MlflowServer.Timeout + TimeSpan.FromSeconds(1);

    public int Begin(ExportedRun run)
    {
        if (_run != run)
        {
            _known = new LastRounds();
            string experiment = _server.Experiment();
            JsonNode? found = run.IsContinued ? Find(run, experiment) : null;
            (_isNew, _isDeleted) = (found is null, false);
            _id = (found ?? Create(run, experiment))["info"]!["run_id"]!.GetValue<string>();
            foreach (JsonNode? metric in found?["data"]?["metrics"]?.AsArray() ?? [])
            {
                _known.Note(metric!["key"]!.GetValue<string>(), int.Parse($"{metric["step"]}", CultureInfo.InvariantCulture));
            }

            _run = run;
        }

        if (!_isNew)
        {
            Change("runs/update", new JsonObject { ["status"] = "RUNNING" });
            return _known.Whole;
        }

        foreach (KeyValuePair<string, string>[] some in ChangedSettings.Of(run.Options).Chunk(ParametersMax))
        {
            Log("params", some.Select(setting => new JsonObject { ["key"] = setting.Key, ["value"] = setting.Value.Length > ValueMax ? setting.Value[..ValueMax] : setting.Value }));
        }

        return 0;
    }

    public void Write(IReadOnlyList<News.Measured> news)
    {
        var missing = news.SelectMany(each => each.Figures, (each, figure) => (Key: KeyOf(figure, each.Site), Round: each.Round - figure.RoundsBack, each.At, figure.Value, each.Replaces))
            .Where(each => double.IsFinite(each.Value) && (each.Replaces || _known.IsNews(each.Key, each.Round))).ToArray();
        foreach (var some in missing.Chunk(MetricsMax))
        {
            Log("metrics", some.Select(each => new JsonObject { ["key"] = each.Key, ["value"] = each.Value, ["timestamp"] = each.At.ToUnixTimeMilliseconds(), ["step"] = each.Round }));
            foreach ((string key, int round, _, _, _) in some)
            {
                _known.Note(key, round);
            }
        }
    }

    public void End(News.Ended end)
    {
        Change("runs/set-tag", new JsonObject { ["key"] = ModelTag, ["value"] = end.Model });
        Change("runs/update", new JsonObject
        {
            ["status"] =
                end.Outcome switch { ExportOutcome.Done => "FINISHED", ExportOutcome.Stopped => "KILLED", _ => "FAILED" },
            ["end_time"] = end.At.ToUnixTimeMilliseconds(),
        });
    }

    public void Dispose() => _server.Dispose();

    private JsonNode Create(ExportedRun run, string experiment) => _server.Post("runs/create", new JsonObject
    {
        ["experiment_id"] = experiment,
        ["run_name"] = run.Options.Name,
        ["start_time"] = run.StartedAt.ToUnixTimeMilliseconds(),
        ["tags"] = new JsonArray(Tag(IdentityTag, $"{run.Identity}"), Tag("mlflow.note.content", run.Options.Description), Tag("mlflow.source.name", "fedactors")),
    })["run"]!;

    private JsonNode? Find(ExportedRun run, string experiment) => _server.Post("runs/search", new JsonObject
    {
        ["experiment_ids"] = new JsonArray(experiment),
        ["filter"] = $"tags.`{IdentityTag}` = '{run.Identity}'",
        ["max_results"] = 1,
    })["runs"]?.AsArray().FirstOrDefault();

    private void Log(string what, IEnumerable<JsonObject> entries) => Change("runs/log-batch", new JsonObject { [what] = new JsonArray([.. entries]) });

    /// <summary>
    /// Sends an update for the MLflow run. If a user has deleted that run, further updates are dropped so that they do not
    /// block the export of later runs.
    /// </summary>
    private void Change(string path, JsonObject body)
    {
        if (_isDeleted)
        {
            return;
        }

        try
        {
            body["run_id"] = _id;
            _server.Post(path, body);
        }
        catch (IOException)
        {
            _isDeleted = _server.HasDeleted(_id);
            if (!_isDeleted)
            {
                throw;
            }
        }
    }

    private static JsonObject Tag(string key, string value) => new() { ["key"] = key, ["value"] = value };

    /// <summary>
    /// Returns a metric key with only the characters that MLflow allows. MLflow's file store treats the part before a slash as
    /// a folder, so that part must not be the name of another metric.
    /// </summary>
    private static string KeyOf(Figure figure, string? site) =>
        site is null ? figure.Name : $"site_{figure.Name}/{string.Concat(site.Select(c => char.IsLetterOrDigit(c) || c is '-' or '_' ? c : '_'))}";
}
