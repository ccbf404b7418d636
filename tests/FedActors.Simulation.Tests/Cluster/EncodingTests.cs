using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Records;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Vectors;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Faults;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Narrow masks and automatic compression, beside the same run in float32.</summary>
public sealed class EncodingTests
{
    private const int Sites = 5, Rounds = 6;

    private static readonly ModelShape Shape = ModelShape
        .Of(("large", [20_000]), ("norm.running_var", [8]), ("norm.running_mean", [8]), ("faint", [4096]), ("bias", [10]))
        .WithBuffers(ModelShape.IsRunningStatistic);

    private static readonly double[] Sizes = [0.01, 1e8, 1e-3, 1e-5, 0.1];

    [Fact]
    public void Masks_take_few_bits_and_keep_true_weights_and_tensors_of_any_scale()
    {
        Outcome plain = Play(run => run), masked = Play(Masked);

        Assert.Equal([RingKind.Wide, .. Enumerable.Repeat(RingKind.Narrow, Rounds - 1)], masked.Rings);
        Assert.InRange(masked.Records[^1].Encoding!.UploadBits, 8, 8.5);
        Assert.Equal([10, 100, 1000, 10_000, 100_000], masked.Records[^1].Accepted.Select(update => update.Weight).Order());
        Assert.All(Shape.Tensors, tensor => Assert.InRange(masked.Error(plain, tensor), 0, tensor.Length > 10 ? 0.15 : 1e-4));
        Assert.Equal(masked.Records[^1].NextModel, Play(Masked).Records[^1].NextModel);
    }

    [Fact]
    public void A_sudden_large_update_costs_one_repetition_without_training()
    {
        static double Jump(int site, int round) => round < 3 ? 1 : 100;
        Outcome plain = Play(run => run, scaleOf: Jump), masked = Play(Masked, scaleOf: Jump);

        Assert.Equal([1, 1, 2, 1, 1, 1], masked.Records.Select(record => record.Attempt));
        Assert.Equal([RingKind.Narrow, RingKind.Repeated, RingKind.Narrow], masked.Rings[1..4]);
        Assert.Equal(plain.Trainings, masked.Trainings);
        Assert.InRange(masked.Error(plain, Shape.Tensors[0]), 0, 0.15);
    }

    [Fact]
    public void A_small_jump_makes_room_for_a_larger_one()
    {
        Outcome warned = Play(Masked, scaleOf: (_, round) => round switch { 2 => 2.5, 4 => 25, _ => 1 });
        Outcome surprised = Play(Masked, scaleOf: (_, round) => round == 4 ? 25 : 1);

        Assert.Equal((RingKind.Narrow, RingKind.Repeated), (warned.Rings[3], surprised.Rings[3]));
    }

    [Fact]
    public void A_newcomer_with_large_updates_costs_one_repetition()
    {
        Outcome masked = Play(
            run => Masked(run) with { MembersMin = Sites - 1 }, scaleOf: (site, _) => site == 4 ? 100 : 1,
            faults: TestWorld.At(0, FaultKind.CentreCrash, centre: 4, duration: 0.5));

        RoundRecord first = masked.Records.First(record => record.Accepted.Count == Sites);
        Assert.Equal(RingKind.Repeated, first.Encoding!.Ring);
        Assert.Same(first, Assert.Single(masked.Records, record => record.Attempt > 1));
    }

    [Fact]
    public void A_new_leader_begins_with_a_wide_ring()
    {
        Outcome masked = Play(Masked, faults: TestWorld.At(3.5, FaultKind.AggregatorCrash));

        int first = masked.Records.TakeWhile(record => record.Epoch == masked.Records[0].Epoch).Count();
        Assert.Equal([RingKind.Narrow, RingKind.Wide, RingKind.Narrow], masked.Rings[(first - 1)..(first + 2)]);
    }

    [Theory]
    [InlineData(5e4, 4)]
    [InlineData(3e5, 8)]
    [InlineData(1e8, 32)]
    public void Automatic_compression_follows_the_links_and_leaves_buffers_exact(double bytesPerSecond, int bits)
    {
        Outcome plain = Play(run => run, bytesPerSecond);
        Outcome chosen = Play(run => run with { AutomaticCompression = true }, bytesPerSecond);

        Assert.Equal(new RoundEncoding(bits, bits) { NextUploadBits = bits }, chosen.Records[^1].Encoding);
        Assert.InRange((double)chosen.Bytes / plain.Bytes, 0, (32 + ((Rounds - 1) * (bits + 0.3))) / 32 / Rounds);
        Assert.InRange(chosen.Error(plain, Shape.Tensors[0]), 0, bits == 32 ? 0 : 0.1);
        Assert.All(Shape.Buffers, buffer => Assert.InRange(chosen.Error(plain, buffer), 0, 1e-6));
    }

    [Theory]
    [InlineData(ValueCode.Float32, 1, true)]
    [InlineData(ValueCode.Int4, 1, false)]
    [InlineData(ValueCode.Sign, 1, false)]
    [InlineData(ValueCode.Int8, 0.5, true)]
    public void A_stated_quantisation_leaves_buffers_exact_too(ValueCode values, double share, bool quantisesDownloads)
    {
        var upload = new UpdateCompression { Values = values, TopShare = share, Rotation = values != ValueCode.Float32 };
        Outcome plain = Play(run => run), stated = Play(run => run with
        {
            Local = run.Local with { Compression = upload },
            Download = quantisesDownloads ? Core.Training.ModelStep.Int4 : UpdateCompression.None,
        });

        Assert.All(Shape.Buffers, buffer => Assert.InRange(stated.Error(plain, buffer), 0, 1e-6));
        Assert.InRange(stated.Error(plain, Shape.Tensors[0]), 1e-3, 0.5);
        Assert.Null(stated.Records[^1].Metrics.Problem);
    }

    [Fact]
    public void Narrow_masks_survive_chaos()
    {
        ChaosSummary summary = ChaosRunner.Run(1, 100, null, null, () => 0, CancellationToken.None, masks: true);

        Assert.Empty(summary.Failures);
        Assert.InRange(summary.FaultCounts["SumWrapped"], 20, 200);
        Assert.Equal(0, summary.FaultCounts["RunSpent"]);
    }

    [Fact]
    public void A_repetition_that_has_used_up_its_unmaskings_is_formed_again_by_the_same_sites()
    {
        // Four of this world's seven sites repeat a sum, and two of them drop out while it is unmasked.
        ChaosSummary summary = ChaosRunner.Run(11272, 1, null, null, () => 0, CancellationToken.None, masks: true);

        Assert.Empty(summary.Failures);
        Assert.Equal(1, summary.FaultCounts["SumWrapped"]);
        Assert.Equal((1, 0), (summary.FaultCounts["SumRecovered"], summary.FaultCounts["RunSpent"]));
    }

    private static RunOptions Masked(RunOptions run) => run with { Encryption = new SecAggOptions { WeightMax = 1 << 24 } };

    private static long RowsOf(int site) => (long)Math.Pow(10, site + 1);

    private static Outcome Play(
        Func<RunOptions, RunOptions> change, double link = 1e8, Func<int, int, double>? scaleOf = null, params Fault[] faults)
    {
        ClusterOptions options = TestWorld.Options(Sites, Sites - 1, Rounds, faults);
        var speed = new SpeedOptions { Median = link };
        using var cluster = new SimulatedCluster(
            TestWorld.Task(Sites, trainerOf: site =>
                    new Trainer(RowsOf(site.Value), round => scaleOf?.Invoke(site.Value, round) ?? 1))
                with { InitialModel = new ModelVector(Shape), ExamplesOf = site => RowsOf(site.Value) },
            options with
            {
                Run = change(options.Run with { MembersMin = Sites }),
                Devices = new DeviceOptions { Compute = new SpeedOptions { Median = 1e5 }, Upload = speed, Download = speed },
            });
        (SimulatedRun run, int trainings) = (cluster.FirstRun, 0);
        run.Trained += (_, _, _, _) => trainings++;
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1));

        Assert.Equal(RunEndReason.RoundsDone, run.End?.Reason);
        RoundRecord[] records = [.. run.Journal.ReadDisk()];
        Assert.All(records, record => Assert.Equal(record.Hash, RoundRecordJson.Read(record.ToJson(), "record").Hash));
        return new(records, run.Models.Find(records[^1].NextModel)!, run.UploadedBytes + run.DownloadedBytes, trainings);
    }

    private sealed record Outcome(RoundRecord[] Records, ModelVector Model, long Bytes, int Trainings)
    {
        public RingKind[] Rings => [.. Records.Select(record => record.Encoding!.Ring!.Value)];

        /// <summary>The distance from the other run's tensor, over that tensor's norm.</summary>
        public double Error(Outcome exact, TensorShape tensor) =>
            Math.Sqrt(Reductions.ChangeSquared(exact.Model[tensor], Model[tensor]) / Reductions.NormSquared(exact.Model[tensor]));
    }

    private sealed class Trainer(long examples, Func<int, double> scaleOf) : ITrainer
    {
        public long Examples => examples;

        public TrainingOutcome Train(
            TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            var random = new Random((Sites * task.Round.Value) + task.Client.Value);
            foreach ((TensorShape tensor, double size) in Shape.Tensors.Zip(Sizes))
            {
                for (int i = 0; i < tensor.Length; i++)
                {
                    update[tensor.Offset + i] = (float)(size * random.NextDouble() * scaleOf(task.Round.Value));
                }
            }

            return new TrainingOutcome.Trained(examples, 1, null, null);
        }
    }
}
