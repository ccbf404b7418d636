using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Learning.Tabular;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.ML.OnnxRuntime;

namespace FedActors.Bench.Library;

/// <summary>
/// Scores objects with <see cref="FederatedModel"/>, and with ONNX Runtime on the exported model. Both use one thread.
/// </summary>
internal static class ServingBench
{
    private const int Rows = 10_000;

    public static void Trees(BenchReport report) => Compare(report, "100 trees", ModelType.Trees, rounds: 100);

    public static void Dense(BenchReport report) => Compare(report, "dense network", ModelType.Dense, rounds: 10);

    /// <summary>Times a test's scenario in a process that has run it before.</summary>
    public static void Scenario(BenchReport report)
    {
        Site[] sites = Loan.DrawSites(rows: 500);
        var federation = new SimulatedFederation(sites[0].SlowerBy(10), sites[1].DropsOut(round: 3), sites[2].Joins(round: 5))
        {
            Logger = NullLogger.Instance,
        };
        Job job = Job.Classify(nameof(Loan.Repaid), ModelType.Dense) with { Rounds = 10 };
        double[] seconds =
            [.. Enumerable.Range(0, 6).Select(_ => Measure(() => federation.RunAsync(job).GetAwaiter().GetResult()))];
        report.Ours("a straggler, a dropout and a late joiner: first run", seconds[0], "s");
        report.Ours("the same when warm", seconds.Skip(1).Order().ElementAt(2), "s", atMost: 1);
    }

    private static void Compare(BenchReport report, string name, ModelType type, int rounds)
    {
        var federation = new LocalFederation(Loan.DrawSites(rows: 3000)) { Logger = NullLogger.Instance };
        Job job = Job.Classify(nameof(Loan.Repaid), type) with { Rounds = rounds };
        FederatedModel model = federation.RunAsync(job).GetAwaiter().GetResult().Model;
        using var peer = new OnnxPeer(OnnxExport.Write(model.Saved.Load()));
        Loan[] rows = Loan.Draw(seed: 9, Rows);

        double distance =
            model.PredictAll(rows).SelectMany(row => row.Scores).Zip(peer.Score(rows), (a, b) => Math.Abs(a - b)).Max();
        report.Ours($"{name}: largest difference from ONNX Runtime", distance * 1e6, "millionths", atMost: 10);
        Race(report, $"{name}, one object", () => Array.ForEach(rows, row => model.Predict(row)),
            () => Array.ForEach(rows, row => peer.Score([row])));
        Race(report, $"{name}, a batch of {Rows:#,0}", () => model.PredictAll(rows), () => peer.Score(rows));
    }

    /// <summary>Takes turns for at least three seconds, and reports the best time of each.</summary>
    private static void Race(BenchReport report, string what, Action ours, Action theirs)
    {
        (double own, double peer) = (double.MaxValue, double.MaxValue);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < 3;)
        {
            (own, peer) = (Math.Min(own, Measure(ours)), Math.Min(peer, Measure(theirs)));
        }

        report.Peer($"{what}: ONNX Runtime", peer / Rows * 1e6, "µs per row");
        report.Ours(what, own / Rows * 1e6, "µs per row", atMost: peer / Rows * 1e6);
    }

    private static double Measure(Action work)
    {
        long began = Stopwatch.GetTimestamp();
        work();
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    private sealed class OnnxPeer : IDisposable
    {
        private static readonly Dictionary<string, Func<Loan, float>> Numbers = new()
        {
            ["Income"] = row => row.Income, ["Debt"] = row => row.Debt, ["Age"] = row => row.Age, ["Term"] = row => row.Term,
            ["Rate"] = row => row.Rate, ["Amount"] = row => row.Amount, ["Years"] = row => row.Years,
            ["Accounts"] = row => row.Accounts,
        };

        private readonly InferenceSession _session;
        private readonly RunOptions _options = new();
        private readonly string[] _inputs, _outputs;

        public OnnxPeer(byte[] model)
        {
            using var options = new SessionOptions { IntraOpNumThreads = 1 };
            _session = new InferenceSession(model, options);
            (_inputs, _outputs) = ([.. _session.InputNames], [_session.OutputNames[^1]]);
        }

        public float[] Score(Loan[] rows)
        {
            OrtValue[] columns = Array.ConvertAll(_inputs, name => CreateColumn(name, rows));
            using IDisposableReadOnlyCollection<OrtValue> outputs = _session.Run(_options, _inputs, columns, _outputs);
            Array.ForEach(columns, column => column.Dispose());
            return outputs[0].GetTensorDataAsSpan<float>().ToArray();
        }

        public void Dispose()
        {
            _options.Dispose();
            _session.Dispose();
        }

        private static OrtValue CreateColumn(string name, Loan[] rows)
        {
            if (Numbers.TryGetValue(name, out Func<Loan, float>? read))
            {
                return OrtValue.CreateTensorValueFromMemory(Array.ConvertAll(rows, row => read(row)), [rows.Length, 1]);
            }

            var words = OrtValue.CreateTensorWithEmptyStrings(OrtAllocator.DefaultInstance, [rows.Length, 1]);
            for (int row = 0; row < rows.Length; row++)
            {
                words.StringTensorSetElementAt(name == nameof(Loan.Purpose) ? rows[row].Purpose : rows[row].Region, row);
            }

            return words;
        }
    }
}
