using FedActors.Bench.Actors;
using FedActors.Bench.Aggregation;
using FedActors.Bench.Analyses;
using FedActors.Bench.Churn;
using FedActors.Bench.Cluster;
using FedActors.Bench.Compression;
using FedActors.Bench.Configuration;
using FedActors.Bench.Costs;
using FedActors.Bench.Deep;
using FedActors.Bench.Learning;
using FedActors.Bench.Library;
using FedActors.Bench.Precompilation;
using FedActors.Bench.Privacy;
using FedActors.Bench.Protocol;
using FedActors.Bench.PublishedFiles;
using FedActors.Bench.Python;
using FedActors.Bench.Quality;
using FedActors.Bench.Rounds;
using FedActors.Bench.SecureAggregation;
using FedActors.Bench.Service;
using FedActors.Bench.Simulation;
using FedActors.Bench.Tables;
using FedActors.Bench.Trees;
using FedActors.Bench.Years;
using FedActors.Hocon.Reading;

namespace FedActors.Bench.Harness;

internal static class Catalogue
{
    // The short forms of these benchmarks have marks, and none of those depends on the machine's speed.
    private static readonly string[] ModelQuality =
    [
        "quality-linear", "quality-mlp", "quality-trees", "quality-auto", "learning", "heart", "churn", "trees-scores",
        "trees-agreement", "intervals", "private-trees", "private-curves",
    ];

    public static IReadOnlyList<Benchmark> All { get; } =
    [
        new("fold", "exact sum of 16 updates of 25 million floats, compared with memory "
            + "bandwidth", ModelSumBench.Throughput, ModelSumBench.NumpyPeer),
        new("round-memory", "peak memory of a round of 64 updates of 25 million floats", ModelSumBench.RoundMemory),
        new("robust", "robust rules: 16 updates of a million floats in memory, 64 of 25 million in a file", RobustBench.Memory, RobustBench.Numpy, RobustBench.Disk),
        new("trainer", "local training of a 784-200-200-10 perceptron on one core", TrainerBench.Run, TorchPeer.Run),
        new("dpsgd", "local training with example-level differential privacy, compared with plain SGD, on one "
            + "core", PrivateTrainerBench.Run),
        new("torch", "the CNN, ResNet-18 and LSTM in their trainer process, compared with PyTorch",
            TorchSpeedBench.Cnn, TorchSpeedBench.Resnet, TorchSpeedBench.Lstm, TorchBench.Privacy, TorchBench.Pipe,
            TorchLifeBench.Ends, TorchLifeBench.Tasks, TorchLifeBench.Garbage)
        { QuickParts = 4 },
        new("library", "an own loop beside bare TorchSharp, prediction beside ONNX Runtime, and a test's scenario",
            ServingBench.Trees, ServingBench.Dense, ServingBench.Scenario, LoopBench.Time, LoopBench.Memory)
        {
            QuickParts = 3,
        },
        new("own-loop", "the manual's loop on unlike sites, with Adam and SGD, beside the same loop on pooled rows",
            UnlikeLoopBench.Run),
        new("deep-networks", "five TorchSharp networks at unlike sites and with faults, beside pooled training and plain FedAvg",
            DeepNetworksBench.Run),
        new("deep-aside", "the same for a MobileNet block and a transformer", DeepNetworksBench.RunSetAside),
        new("deep-unequal", "slow, small and unreliable nodes with their own classes, with the default settings",
            DeepNetworksBench.RunUnequal),
        new("deep-sgd", "the same with a loop that uses SGD", DeepNetworksBench.RunUnequalWithSgd),
        new("image-memory", "the memory of a node and its trainer with 50,000 images of 224 x 224", ImageMemoryBench.Run),
        new("sandbox", "training speed in the sandbox, over without", SandboxBench.Python, SandboxBench.TorchSharp),
        new("python", "memory and time added to a Python script: LoRA on 124 and 1,000 million parameters, a whole model of 600 "
            + "million",
            PythonBench.Whole, PythonBench.SmallLora, PythonBench.LargeLora) { QuickParts = 1 },
        new("run-code", "ten successive scripts on one standing cluster, and the time to their first task", RunCodeBench.Run),
        new("round", "a FedAvg round on Fashion-MNIST, simulated and on the real scheduler", RoundBench.Simulated, RoundBench.InProcess),
        new("round-cost", "the processor time of a round in a seed node and four nodes, beside Flower's plain server",
            RoundCostBench.Small, RoundCostBench.Large) { QuickParts = 1, StartsOtherClone = true },
        new("beside-flower", "a Flower app through a straggler, a joiner and kills, beside both of Flower's engines",
            BesideFlowerBench.Run),
        new("frameworks", "drawn Flower apps and NVFlare jobs, whose saved states must equal those of their own frameworks",
            Frameworks.FrameworksBench.Run),
        new("export", "time that exporting to TensorBoard, MLflow and an OpenTelemetry collector adds to a "
            + "round", ExportBench.Run),
        new("learning", "accuracy of strategies, robust rules and compression in their intended scenarios, compared with FedAvg",
            WorldBench.Malicious, WorldBench.Slow, StrategyBench.Stragglers, CompressedLearningBench.Run, SyntheticBench.Run,
            StrategyBench.Rounds, StrategyBench.Centres) { QuickParts = 5 },
        new("heart", "heart disease in four hospitals: accuracy compared with published "
            + "results", HeartBench.Published, HeartBench.AsFound),
        new("promises", "the common checks of every kind of model, with many random seeds", PromisesBench.Run),
        new("quality-linear", "default linear and softmax models on fresh rows, compared with scikit-learn", QualityBench.Linear),
        new("quality-mlp", "default dense networks on fresh rows, compared with PyTorch", QualityBench.Dense),
        new("quality-trees", "default boosted trees on fresh rows, compared with XGBoost", QualityBench.Trees),
        new("quality-auto", "model.kind = auto on tables, series and text, compared with LightGBM and scikit-learn",
            AutoQualityBench.Run),
        new("forecasts", "52 public set-ups at rolling origins, compared with statsmodels' ETS", ForecastBench.Run),
        new("forecast-scale", "a forecast's time and memory for ten times the series or the horizon", ForecastScaleBench.Run),
        new("forecast-release", "the forecasts of quality-auto, compared with another clone", AutoQualityBench.CompareForecasts)
        {
            StartsOtherClone = true,
        },
        new("drawn-tables", "60 awkward tables: model.kind = auto beside pooled references, and the intervals of four kinds",
            DrawnTablesBench.Run),
        new("site-models", "each site's model on public tables with natural sites, beside the site alone and pooled training",
            SiteModelBench.Run),
        new("site-models-rare", "each site's recommended model for outcomes of 1 to 5 %, beside the global model",
            RareOutcomeBench.Run),
        new("published-open", "69 tables and series as they were published, from init to predict: those that chose the rules",
            PublishedFilesBench.RunOpenHalf) { StartsOtherClone = true },
        new("published-aside", "the same for the 21 files that were set aside", PublishedFilesBench.RunHalfSetAside)
        {
            StartsOtherClone = true,
        },
        new("questions", "published tables that a question stops, and planted faults that none stops",
            PublishedFilesBench.RunQuestions),
        new("people-codes", "38 formats of people's codes with uneven counts: those that leave a site",
            PublishedFilesBench.RunPeopleCodes) { StartsOtherClone = true },
        new("auto-time", "the time of model.kind = auto over that of one run of trees", AutoQualityBench.MeasureTimes),
        new("auto-intervals", "how often the test scores' intervals hold on groups and on series", AutoLimitsBench.Intervals),
        new("auto-scale", "the time and memory of model.kind = auto for ten times the rows, with text", AutoLimitsBench.Scale),
        new("auto-releases", "the loss of model.kind = auto on published tables, beside that of earlier releases",
            AutoReleasesBench.Run),
        new("auto-cost", "the traffic, time and memory of up with --model auto, beside a pooled program",
            AutoCostBench.Narrow, AutoCostBench.Wide, AutoCostBench.Classes, AutoCostBench.Million)
        {
            QuickParts = 1, StartsOtherClone = true,
        },
        new("auto-nodes", "a million rows with one small node on a thin link, ten million rows, and the run's estimates",
            AutoNodesBench.Unlike, AutoNodesBench.TenMillion) { QuickParts = 1 },
        new("auto-sizes", "model.kind = auto at ten times each size, and with 20,000 columns, 200 classes or 500 sites",
            AutoSizesBench.Growth, AutoSizesBench.Columns, AutoSizesBench.Classes, AutoSizesBench.Sites) { QuickParts = 1 },
        new("masked-sites", "a site's time for the masks of a study, with up to 300 sites", CohortMasksBench.RunLargeCohorts),
        new("quality-cnn", "the default CNN with four classes at each site, compared with PyTorch", QualityBench.Cnn),
        new("quality-up", "a table of 1,500 rows from up to the model", UpBench.Run) { StartsOtherClone = true },
        new("quality-release", "the loss and time of default runs with up, compared with another clone", ReleaseBench.Run)
        {
            StartsOtherClone = true,
        },
        new("time-to-model-tables", "from up to predictions, beside scikit-learn on the pooled rows", TimeToModelBench.Small),
        new("time-to-model-million", "the same for a million rows", TimeToModelBench.Million),
        new("time-to-model-rows", "that time and a node's memory with ten times the rows", TimeToModelBench.Scale),
        new("time-to-model-cnn", "the same for a CNN at alike sites, beside PyTorch", TimeToNetworkBench.CompareWithPooled),
        new("time-to-model-share", "the share of the sites' virtual time that a CNN trains at 50 Mbit/s",
            TimeToNetworkBench.MeasureTrainingShare),
        new("churn", "accuracy on fresh rows if sites die, join late, work in shifts or send noise", ChurnBench.Run),
        new("churn-drawn", "the exported model after two or three drawn faults, in 300 scenarios", DrawnFaultsBench.Run),
        new("account", "whether the result names the injected faults of 200 drawn scenarios", AccountBench.Run),
        new("churn-studies", "the same for trees, auto, forecasts and private models, and with stragglers", StudyChurnBench.Run),
        new("slow-nodes", "whether a slow node's cause is named in 400 drawn scenarios, and on real processes",
            SlowNodesBench.Simulated, SlowNodesBench.Real) { QuickParts = 1 },
        new("demo", "20 demos in a row, half of them beside two busy processes, and one with a CNN",
            DemoBench.Stories, DemoBench.Cnn) { QuickParts = 1 },
        new("actors", "messages between actors of one process", ActorsBench.Throughput),
        new("rehearsal", "folders from init with tiny sites, errors and policies, in simulate and up", RehearsalBench.Run),
        new("simulator", "protocol-only events per second with a million sites", SimulatorBench.Million, SimulatorBench.BareHeap),
        new("fleet-size", "the same rounds among 1,000 and 100,000 simulated devices with a trace", FleetBench.Run),
        new("regions", "ten regions of 100 sites against 1,000 sites on one seed node: an identical model with a tenth of the "
            + "traffic", RegionsBench.Run),
        new("pacing", "run.deadline = auto in six fleets, compared with waiting and with a grid of fixed settings",
            PacingBench.AtHighRate, PacingBench.AtLowRate) { QuickParts = 1 },
        new("forecast", "a scenario derived from a live run, compared with live runs that have other deadlines",
            PredictionBench.Run),
        new("chaos", "random fault scenarios per second on one core", ChaosBench.Run),
        new("secagg", "secure aggregation of 50 nodes on one core; the server's work for 1,000 "
            + "nodes", SecAggBench.AllParties, SecAggBench.Server),
        new("cohort-masks", "time that masking adds to an analysis round of 10 sites in one process", CohortMasksBench.Run),
        new("paillier", "a round of 10 nodes with 1,000 Paillier-encrypted parameters", PaillierBench.Run),
        new("compression", "compressing and decompressing an update of 10 million floats, on one core", CompressionBench.Run),
        new("links-scenario", "bytes and time of narrow masks at 2 Mbit/s, compared with float32", LinkScenarioBench.Run),
        new("links-accuracy", "accuracy of four networks under narrow masks at 4 and 100 sites, compared with float32",
            LinkAccuracyBench.Parts) { QuickParts = 1 },
        new("links-cluster", "a masked round of 45 MB on real processes at 50 Mbit/s; automatic compression on loopback",
            LinksBench.Masked, LinksBench.Loopback, LinksBench.Memory) { QuickParts = 1, StartsOtherClone = true },
        new("links-training", "a masked CNN at five nodes and 10 Mbit/s, through a dropout and a failover",
            LinkTrainingBench.Run),
        new("safetensors", "writing and reading a model of 25 million floats", SafetensorsBench.Run),
        new("accounting", "epsilon of 14,062 steps with both accountants; sampling discrete "
            + "noise", AccountingBench.Accountants, AccountingBench.Samplers),
        new("cluster-rounds-10", "no-op rounds of 10 nodes over TLS", RoundsBench.Ten),
        new("cluster-rounds-50", "no-op rounds of 50 nodes over TLS", RoundsBench.Fifty),
        new("cluster-rounds-1000", "no-op rounds of 1,000 nodes over TLS", RoundsBench.Thousand),
        new("cluster-rounds-members", "no-op rounds of 10 and 50 cluster members over "
            + "TLS", RoundsBench.Members, RoundsBench.MembersLimits),
        new("cluster-fedbuff", "asynchronous no-op updates of 50 nodes over TLS", VersionsBench.Run),
        new("cluster-large", "a round of a 100 MB model with 8 and 16 nodes: time and the seed node's "
            + "memory", LargeModelBench.Eight, LargeModelBench.Sixteen) { QuickParts = 1 },
        new("cluster-ingress", "a round of a 20 MB model through nginx, compared with a direct one", IngressBench.Run),
        new("cluster-distance", "downloading and uploading 100 MB with a one-way delay of 25 ms, compared with no "
            + "delay", DistanceBench.Run),
        new("cluster-idle", "10,000 idle nodes on one seed node, and a round with 1,000 of them", IdleBench.Run),
        new("cluster-idle-member", "processor time and memory of an idle cluster member, compared with a non-member "
            + "node", IdleMemberBench.Run),
        new("cluster-heartbeat", "latency of messages to the aggregator during 8 x 100 MB transfers", HeartbeatBench.Run),
        new("cluster-members", "Akka.NET cluster members: join time, reply latency, round rate, and failover with an "
            + "unreachable member",
            MembersBench.Fifty, FailoverBench.Members, MembersBench.Hundred, MembersBench.TwoHundred, HeartbeatBench.Members,
            RoundsBench.Members) { QuickParts = 2 },
        new("cluster-failover", "failover among three seed nodes on PostgreSQL when the leader is killed, hangs or hands "
            + "over", FailoverBench.Killed, FailoverBench.Stopped, FailoverBench.Resigned, FailoverBench.Trainings)
        { QuickParts = 2 },
        new("cluster-runs", "concurrent runs: total rate, a short run during a long one, and failover",
            ConcurrentRunsBench.Rate, ConcurrentRunsBench.QuickBesideLong, ConcurrentRunsBench.Killed) { QuickParts = 2 },
        new("cluster-dispatch", "latency of dispatching a task to a node", DispatchBench.Run),
        new("cluster-notice", "a node killed or hanging in the middle of a round", NoticeBench.Killed, NoticeBench.Hung),
        new("cluster-secagg", "time that secure aggregation adds to a round of 10 nodes over TLS with 100,000 "
            + "parameters", SecAggRoundBench.Ten),
        new("cluster-secagg-100", "masked rounds of 100 nodes over TLS, all on this machine", SecAggRoundBench.Hundred),
        new("cluster-first-round", "new processes until their first commit", FirstRoundBench.Run) { StartsOtherClone = true },
        new("cluster-schema", "time that schema agreement adds to the first round of 10 sites, unmasked and "
            + "masked", SchemaBench.Clear, SchemaBench.Masked) { QuickParts = 1 },
        new("cluster-analysis", "a masked logistic regression of four hospitals from start to result; masked and plain rounds "
            + "of 10 sites",
            AnalysisClusterBench.StartToResult, AnalysisClusterBench.MaskedRound) { QuickParts = 1 },
        new("cluster-page", "the dashboard with 100 sites and 1,000 rounds, and the seed node's load from 100 open "
            + "dashboards", PageBench.Run),
        new("cluster-timeline", "the dashboard and its timeline with 1,000 sites and 1,000 rounds of 20 sites each",
            PageBench.RunLarge),
        new("cluster-smoke", "smoke test of the cluster benchmarks: three rounds with two nodes, and three cluster "
            + "members", SmokeBench.Run, MembersBench.Few),
        new("networks", "ten sites behind NAT on slow, distant and lossy lines, with cuts and new addresses; needs root",
            NetworksBench.Run),
        new("soak", "1,000 mixed runs on one cluster, with faults and kills: outcomes, memory, handles and time", SoakBench.Run),
        new("stored-runs", "start-up, failover, the list of runs and the dashboard with 10,000 stored runs, compared with 10",
            StoredRunsBench.Sqlite, StoredRunsBench.Postgres),
        new("tables", "reading a million rows of 30 columns, and 60,000 columns", TableBench.Long, TableBench.Wide),
        new("tables-sql", "a million rows of 30 columns from PostgreSQL, compared with COPY to a file and with "
            + "CSV", SqlBench.Postgres),
        new("years", "the record of rows and the guard against differencing, over fifty drawn years",
            YearsBench.Audit, YearsBench.Recognise, YearsBench.Age),
        new("years-models", "four years of monthly retraining with invited sites, changing members and damaged exports",
            YearsBench.Retrain),
        new("tables-limits", "refusing a 2 GB decompression bomb and a line of 200 MB",
            TableLimitsBench.ZeroBytes, TableLimitsBench.ZeroRows, TableLimitsBench.FirstLine, TableLimitsBench.LaterLine, TableLimitsBench.ManyFields),
        new("analyses", "logistic, spline and Cox models on a million rows, compared with statsmodels and R",
            GlmBench.Run, FormulaBench.Spline, FormulaBench.StartStop),
        new("analyses-placebos", "false effects and missed intervals with repeated people or overdispersed counts",
            PlaceboBench.Regressions, PlaceboBench.Curves, PlaceboBench.Validation),
        new("trees-scores", "test scores of boosted trees, compared with XGBoost and LightGBM", TreeScoreBench.Scores),
        new("trees-agreement", "probabilities compared with XGBoost's for the same bin edges", TreeScoreBench.Agreement),
        new("trees-one-thread", "time, memory and scaling of training on a million rows", TreeSpeedBench.OneThread),
        new("trees-two-threads", "time of training on a million rows with two threads", TreeSpeedBench.TwoThreads),
        new("trees-cluster", "training on four nodes over TLS, with and without 50 ms round trips", TreeClusterBench.Run),
        new("trees-cluster-million", "training on a million rows at four nodes over TLS", TreeClusterBench.Million),
        new("links-auto", "model.kind = auto on five nodes at 80 ms and 20 Mbit/s, and on loopback", LinkContestBench.Run)
        {
            StartsOtherClone = true,
        },
        new("trees-predict", "predicted rows per second, compared with XGBoost", TreeSpeedBench.Predict),
        new("intervals", "how often the 95 % intervals of a model's summary contain its score on fresh rows", IntervalBench.Run),
        new("private-models", "models of init --epsilon on five tables, compared with pooled DP-SGD", PrivateModelBench.Tables),
        new("private-images", "the CNN of init --epsilon, compared with pooled DP-SGD", PrivateModelBench.Images),
        new("private-hospitals", "private models of rare outcomes, two peaks and long tails", PrivateHospitalBench.Run),
        new("private-recipes", "private models, compared with those of release 0.6.0", PrivateHospitalBench.CompareRecipes),
        new("private-warnings", "whether private models of small tables warn if they are useless", PrivateModelBench.Warnings),
        new("private-epsilon", "the stated epsilon, compared with Google's accountant", StatedEpsilonBench.Run),
        new("private-audit", "a lower bound on epsilon from whole private runs, also with planted faults", AuditBench.Run),
        new("private-trees", "test AUC of trees with person-privacy", PrivateResultsBench.Trees),
        new("private-intervals", "coverage of private regressions' intervals", PrivateResultsBench.Intervals),
        new("private-curves", "error of private survival curves", PrivateResultsBench.Curves),
        new("private-time", "time of private trees, compared with noiseless and exact ones", PrivateResultsBench.Time),
        new("hocon", "parsing a 1 MB configuration", HoconBench.Run),
        new("first-build", "the first build in a fresh clone, and the time through every README command except test",
            FirstBuildBench.Run) { StartsOtherClone = true },
    ];

    /// <summary>Returns the group or benchmark with this name, or else all whose names start with it and a hyphen.</summary>
    public static Benchmark[] Find(string name)
    {
        if (name == "model-quality")
        {
            return [.. ModelQuality.Select(member => All.Single(benchmark => benchmark.Name == member))];
        }

        return All.FirstOrDefault(benchmark => benchmark.Name == name) is { } exact
            ? [exact]
            : [.. All.Where(benchmark => benchmark.Name.StartsWith($"{name}-", StringComparison.Ordinal))];
    }

    /// <summary>Returns the benchmark name with the smallest edit distance from the given name.</summary>
    public static string Nearest(string name) => All.MinBy(benchmark => Names.Distance(name, benchmark.Name))!.Name;
}
