using System.Text.Json.Nodes;

namespace FedActors.Runs.Remote;

/// <summary>
/// Runs the server side of a Flower app beside its run on a cluster: the evaluation of each round's model, and the code after
/// training. It fetches the models as any client would, so the run waits for it only if the app leads the run.
/// </summary>
/// <param name="options">The starter's own settings. The code never comes from the cluster.</param>
internal sealed class ServerSide(ClusterRun run, FederationOptions options, ServerStarter starter, CancellationToken cancellation)
    : IDisposable
{
    private readonly DirectoryInfo _scratch = Directory.CreateTempSubdirectory("fedactors-server-");
    private readonly Dictionary<int, Dictionary<string, double>> _scores = [];
    private readonly List<(int Round, string Reason)> _unscored = [];
    private ServerApp? _app;
    private bool _hasStarted, _hasLed;
    private string? _failure;
    private int _next;

    private MessageSink Messages => run.Cluster.Messages;

    /// <summary>Whether a run with these settings has a server side on this machine.</summary>
    public static bool Exists(FederationOptions options) => ServerApp.IsAtHand(options.Model) && !options.Run.IsEvaluation;

    /// <summary>Decides the rounds of a run that the app leads, until it has ended. The app scores its models itself.</summary>
    public void Lead()
    {
        if (_hasLed)
        {
            return;
        }

        // After an error of the connection, a new process of the app hears the earlier rounds again.
        _app?.Dispose();
        (_app, _hasStarted) = (null, true);
        AppLeader.Lead(
            () => _app = starter.Start(options, Messages.RelayTrainerOutput, cancellation)
                ?? throw new MalformedInputException("run.led-by-app", "the app has no server. Remove the setting."),
            new ClusterLead(run, round => Download(run.FetchNetwork(round, cancellation)), cancellation));
        _hasLed = true;
    }

    /// <summary>Scores the models up to that of this round, beginning with the initial model.</summary>
    public void ScoreUpTo(int round)
    {
        Start();
        for (; _app is { Evaluates: true } && _next <= round; _next++)
        {
            if ((_failure ?? Score(_app, _next)) is { } reason)
            {
                _unscored.Add((_next, reason));
            }
        }
    }

    /// <summary>Runs the code after training with the model that the run exports.</summary>
    /// <returns>The line with the app's score of that model, if it has one.</returns>
    public string[] Finish(RunStatus ended, CentresSummary? sites)
    {
        ScoreUpTo(ended.Committed);
        if (_app is null)
        {
            return [];
        }

        Messages.WarnAll(_unscored.GroupBy(each => each.Reason, each => each.Round).Select(rounds =>
            $"the app's server has not scored the models of rounds {Figures.Ranges([.. rounds])}: {rounds.Key}."));
        ModelPlace exported = run.FetchNetwork(round: null, cancellation);
        try
        {
            _app.Finish(Download(exported), ListHistory(sites));
        }
        catch (MalformedInputException error)
        {
            Messages.Warn($"the code after training has failed in {error.Message} The run's result is not affected.");
        }

        return _scores.GetValueOrDefault(exported.Round) is { } scores ? [Describe(scores, exported.Round)] : [];
    }

    public void Dispose()
    {
        _app?.Dispose();
        _scratch.Delete(recursive: true);
    }

    private static string Describe(Dictionary<string, double> scores, int round) =>
        SafeText.Line($"the app's server: {MetricText.Named(scores)}, {MetricText.Model(round)}");

    private void Start()
    {
        if (_hasStarted)
        {
            return;
        }

        _hasStarted = true;
        try
        {
            _app = starter.Start(options, Messages.RelayTrainerOutput, cancellation);
        }
        catch (MalformedInputException error)
        {
            Messages.Warn($"{error.Message} Its evaluation and its code after training are left out; the run is not affected.");
        }
    }

    /// <summary>Returns why the model has no score, or null.</summary>
    private string? Score(ServerApp app, int round)
    {
        try
        {
            if (app.Score(round, Download(run.FetchNetwork(round, cancellation))) is { Count: > 0 } scores)
            {
                _scores[round] = scores;
                Messages.ReportStatus(Describe(scores, round));
            }

            return null;
        }
        catch (ProblemException error) when (error.Problem.Reason is Reasons.ModelNotKept or Reasons.UnknownBlob)
        {
            return "the seed nodes no longer had them when it was ready (seed-node.models-kept)";
        }
        catch (ProblemException error) when (!error.Problem.Retryable)
        {
            return _failure = error.Problem.Detail.TrimEnd('.');
        }
        catch (MalformedInputException error)
        {
            // As in Flower, an error ends the evaluation.
            return _failure = $"its evaluation has failed in {error.Message.TrimEnd('.')}";
        }
    }

    private string Download(ModelPlace model)
    {
        string file = Path.Combine(_scratch.FullName, ModelFile.UsualName);
        new ModelFetcher(run.Cluster, cancellation).SaveNetwork(model, file);
        return file;
    }

    private JsonArray ListHistory(CentresSummary? sites)
    {
        JsonArray history = [];
        int next = 1;
        while (run.Cluster.AskPatiently(client => client.RoundsAsync(run.Name, next, cancellation: cancellation), cancellation)
            is [.., var last] rounds)
        {
            foreach (RoundRow round in rounds)
            {
                // The sites score the exported model after the last round.
                IReadOnlyDictionary<string, double>? final = sites?.NamedMetricsRound == round.Round ? sites.NamedMetrics : null;
                KeyValuePair<string, double>[] metrics = [.. final?.ToArray() ?? [], .. round.NamedMetrics?.ToArray() ?? []];
                JsonObject entry = AppLeader.SplitMetrics(metrics);
                entry["round"] = round.Round;
                history.Add((JsonNode)entry);
            }

            next = last.Round + 1;
        }

        return history;
    }
}
