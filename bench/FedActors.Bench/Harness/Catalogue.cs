using FedActors.Bench.Actors;
using FedActors.Bench.Aggregation;
using FedActors.Bench.Analyses;
using FedActors.Bench.Cluster;
using FedActors.Bench.Compression;
using FedActors.Bench.Configuration;
using FedActors.Bench.Learning;
using FedActors.Bench.Privacy;
using FedActors.Bench.Protocol;
using FedActors.Bench.Python;
using FedActors.Bench.Rounds;
using FedActors.Bench.SecureAggregation;
using FedActors.Bench.Simulation;
using FedActors.Bench.Tables;
using FedActors.Hocon.Reading;

namespace FedActors.Bench.Harness;

internal static class Catalogue
{
    public static IReadOnlyList<Benchmark> All { get; } =
    [
        new("fold", "exact sum of 16 updates of 25 million floats, beside the memory's own rate", ModelSumBench.Throughput, ModelSumBench.NumpyPeer),
        new("round-memory", "peak memory of a round of 64 updates of 25 million floats", ModelSumBench.RoundMemory),
        new("robust", "robust rules: 16 updates of a million floats in memory, 64 of 25 million in a file", RobustBench.Memory, RobustBench.Numpy, RobustBench.Disk),
        new("trainer", "local training of a 784-200-200-10 perceptron on one core", TrainerBench.Run, TorchPeer.Run),
        new("dpsgd", "local training with example-level differential privacy beside plain SGD, one core", PrivateTrainerBench.Run),
        new("torch", "the convolutional network in its trainer process, beside PyTorch, on one thread", TorchBench.Speed, TorchBench.Privacy, TorchBench.Pipe, TorchLifeBench.Ends, TorchLifeBench.Tasks, TorchLifeBench.Garbage),
        new("python", "memory and time beside a Python script: LoRA on 124 and 1,000 million parameters, a whole model of 600 million",
            PythonBench.SmallLora, PythonBench.LargeLora, PythonBench.Whole),
        new("round", "a FedAvg round on Fashion-MNIST, simulated and on the real scheduler", RoundBench.Simulated, RoundBench.InProcess),
        new("export", "what it costs a round to tell TensorBoard, MLflow and an OpenTelemetry collector of it", ExportBench.Run),
        new("learning", "what is learnt in the settings that strategies, rules and compression were made for, beside FedAvg",
            WorldBench.Malicious, WorldBench.Slow, StrategyBench.Rounds, StrategyBench.Stragglers, StrategyBench.Centres, CompressedLearningBench.Run),
        new("heart", "heart disease in four hospitals: accuracy beside published results", HeartBench.Published, HeartBench.AsFound),
        new("actors", "messages between actors of one process", ActorsBench.Throughput),
        new("simulator", "protocol-only events a second; a million centres", SimulatorBench.Million, SimulatorBench.BareHeap),
        new("regions", "ten regions of 100 centres beside 1,000 centres on one seed: the same bits, a tenth of the bytes", RegionsBench.Run),
        new("chaos", "worlds of random faults a second on one core", ChaosBench.Run),
        new("secagg", "secure aggregation of 50 clients on one core; the server's part of 1,000", SecAggBench.AllParties, SecAggBench.Server),
        new("cohort-masks", "what masks add to a round of an analysis of 10 sites in one process", CohortMasksBench.Run),
        new("paillier", "a round of 10 clients whose 1,000 parameters are encrypted by Paillier", PaillierBench.Run),
        new("compression", "compressing an update of 10 million floats and reading it back, one core", CompressionBench.Run),
        new("safetensors", "writing and reading a model of 25 million floats", SafetensorsBench.Run),
        new("accounting", "epsilon of 14,062 steps by both accountants; discrete noise", AccountingBench.Accountants, AccountingBench.Samplers),
        new("cluster-rounds-10", "rounds without training of 10 nodes over TLS", RoundsBench.Ten),
        new("cluster-rounds-50", "rounds without training of 50 nodes over TLS", RoundsBench.Fifty),
        new("cluster-rounds-1000", "rounds without training of 1,000 nodes over TLS", RoundsBench.Thousand),
        new("cluster-rounds-members", "rounds without training of 10 and 50 members of the cluster over TLS", RoundsBench.Members, RoundsBench.MembersLimits),
        new("cluster-fedbuff", "updates without training of 50 nodes over TLS, without rounds", VersionsBench.Run),
        new("cluster-large", "a round of a 100 MB model with 8 and 16 nodes: time and the seed's memory", LargeModelBench.Eight, LargeModelBench.Sixteen),
        new("cluster-distance", "a 100 MB model to a node 25 ms away and its update back, beside the same without the way", DistanceBench.Run),
        new("cluster-idle", "10,000 nodes that wait on one seed, and a round with 1,000 of them", IdleBench.Run),
        new("cluster-idle-member", "processor time and memory of a node's process that waits: a member of the Akka.NET cluster beside a guest", IdleMemberBench.Run),
        new("cluster-heartbeat", "messages to the aggregator while 8 x 100 MB move", HeartbeatBench.Run),
        new("cluster-members", "members of the Akka.NET cluster: how soon they are, answer, and take part in rounds; fail-over with one away",
            MembersBench.Fifty, MembersBench.Hundred, MembersBench.TwoHundred, HeartbeatBench.Members, RoundsBench.Members, FailoverBench.Members),
        new("cluster-failover", "three seeds on PostgreSQL: the leader killed, hanging, handing over", FailoverBench.Killed, FailoverBench.Stopped, FailoverBench.Resigned, FailoverBench.Trainings),
        new("cluster-runs", "several runs at once: their total rate, a quick run beside a long one, the leader killed",
            ConcurrentRunsBench.Rate, ConcurrentRunsBench.QuickBesideLong, ConcurrentRunsBench.Killed),
        new("cluster-dispatch", "how soon a node has its task", DispatchBench.Run),
        new("cluster-notice", "a node killed or hanging in the middle of a round", NoticeBench.Killed, NoticeBench.Hung),
        new("cluster-secagg", "what secure aggregation adds to a round of 10 nodes over TLS with 100,000 parameters", SecAggRoundBench.Ten),
        new("cluster-secagg-100", "masked rounds of 100 nodes over TLS, all on this machine", SecAggRoundBench.Hundred),
        new("cluster-schema", "what agreeing on a schema adds to the first round of 10 sites with tables, in the clear and masked", SchemaBench.Clear, SchemaBench.Masked),
        new("cluster-analysis", "a masked logistic regression of four hospitals from start to result; a masked beside a plain round of 10 sites",
            AnalysisClusterBench.StartToResult, AnalysisClusterBench.MaskedRound),
        new("cluster-page", "the page of 100 sites and 1,000 rounds, and what 100 open pages cost the seed", PageBench.Run),
        new("cluster-smoke", "two nodes and three rounds, three members: whether the cluster's benchmarks work at all", SmokeBench.Run, MembersBench.Few),
        new("tables", "reading a million rows of 30 columns, and 60,000 columns", TableBench.Long, TableBench.Wide),
        new("tables-sql", "a million rows of 30 columns from PostgreSQL, beside COPY to a file and the same table as CSV", SqlBench.Postgres),
        new("tables-limits", "refusing a 2 GB decompression bomb and a line of 200 MB",
            TableLimitsBench.ZeroBytes, TableLimitsBench.ZeroRows, TableLimitsBench.FirstLine, TableLimitsBench.LaterLine, TableLimitsBench.ManyFields),
        new("analyses", "a logistic regression on a million rows and 50 terms, beside statsmodels", GlmBench.Run),
        new("hocon", "reading a configuration of a megabyte", HoconBench.Run),
    ];

    public static Benchmark? Find(string name) => All.FirstOrDefault(benchmark => benchmark.Name == name);

    /// <summary>The name that takes the fewest changed letters.</summary>
    public static string Nearest(string name) => All.MinBy(benchmark => Names.Distance(name, benchmark.Name))!.Name;
}
