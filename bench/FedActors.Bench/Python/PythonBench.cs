using System.Globalization;
using System.Text.Json;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Python;

/// <summary>The memory and the time that FedActors adds to a Python script with a large model.</summary>
internal static class PythonBench
{
    private const double TrainerExtraMax = 0.15, HostMax = 0.25, TaskSeconds = 10;

    // Both models have separate embeddings and output heads for 32,000 tokens.
    private const string Small = """{"hidden_size": 768, "intermediate_size": 1680, "num_hidden_layers": 12, "num_attention_heads": 12}""";
    private const string Large = """{"hidden_size": 2048, "intermediate_size": 5632, "num_hidden_layers": 17, "num_attention_heads": 16}""";

    public static void SmallLora(BenchReport report)
    {
        if (Lacks(report, "LoRA", "torch", "transformers", "peft"))
        {
            return;
        }

        // Only tasks 2 and 3 are timed. Task 1 is the warm-up, and the start of task 4 marks the end of task 3.
        using var federation = new ScriptFederation("lora.py", FormattableString.Invariant(
            $$$"""{"llama": {{{Small}}}, "seconds": {"2": {{{TaskSeconds}}}, "3": {{{TaskSeconds}}}}}"""));
        double plain = Plain(federation);
        federation.Start(rounds: 4);
        federation.AwaitRounds(4);
        Memory(report, "LoRA on 124 M", federation, plain);
        Time(report, federation);
    }

    public static void LargeLora(BenchReport report)
    {
        if (Lacks(report, "LoRA", "torch", "transformers", "peft"))
        {
            return;
        }

        using var federation = new ScriptFederation("lora.py", $$$"""{"llama": {{{Large}}}, "seconds": {}}""");
        double plain = Plain(federation);
        federation.Start(rounds: 2);
        federation.AwaitRounds(2);
        Memory(report, "LoRA on 1,000 M", federation, plain);
    }

    public static void Whole(BenchReport report)
    {
        if (Lacks(report, "whole model", "torch"))
        {
            return;
        }

        int layers = report.IsQuick ? 15 : 150;
        const int Width = 2000;
        double megabytes = 4e-6 * layers * Width * Width;
        using var federation = new ScriptFederation("whole.py", $$"""{"layers": {{layers}}, "width": {{Width}}}""");
        federation.Start(rounds: 1);
        federation.AwaitRounds(1);

        // The targets allow 720 MB of overhead for 600 M parameters. That is three times the size of the model used with
        // --quick.
        string what = $"whole model of {megabytes / 4:0} M", unit = "x its float32 size";
        double seed = ProcessFacts.Megabytes(federation.Seed, "VmHWM"), node = ProcessFacts.Megabytes(federation.Node, "VmHWM");
        report.Ours($"{what}: seed", seed / megabytes, unit, atMost: report.IsQuick ? null : 3.3, note: $"{seed:0} MB");
        report.Ours($"{what}: node", node / megabytes, unit, atMost: report.IsQuick ? null : 1.3, note: $"{node:0} MB");
        report.Ours($"{what}: trainer", federation.TrainerMegabytes / megabytes, unit, note: $"{federation.TrainerMegabytes:0} MB");
    }

    private static void Memory(BenchReport report, string what, ScriptFederation federation, double plain)
    {
        report.Peer($"{what}: the script without FedActors", plain, "GB");
        report.Ours($"{what}: trainer", federation.TrainerMegabytes / 1000, "GB", atMost: plain + TrainerExtraMax);
        report.Ours($"{what}: node", ProcessFacts.Megabytes(federation.Node, "VmHWM") / 1000, "GB", atMost: HostMax);
        report.Ours($"{what}: seed", ProcessFacts.Megabytes(federation.Seed, "VmHWM") / 1000, "GB", atMost: HostMax);
    }

    /// <summary>
    /// Reports the overhead per task: the trainer's work outside the script's steps, and the work of the seed node and node
    /// between tasks. Both are measured as processor time, which is reliable on a busy machine.
    /// </summary>
    private static void Time(BenchReport report, ScriptFederation federation)
    {
        Dictionary<string, double>[] tasks =
            [.. File.ReadLines(federation.PathOf("tasks.jsonl")).Select(line => JsonSerializer.Deserialize<Dictionary<string, double>>(line)!)];
        double steps = Mean(i => tasks[i]["steps"]), trainer = Mean(i => tasks[i + 1]["processor"] - tasks[i]["processor"]) - steps;
        double hosts = Mean(i => tasks[i + 1]["hostsBegan"] - tasks[i]["hostsEnded"]);
        report.Ours($"time added to a LoRA task of {steps:0} s", 100 * (hosts + trainer) / steps, "%", atMost: 2,
            note: string.Create(CultureInfo.InvariantCulture, $"seed node and node {1000 * hosts:0} ms, trainer "
                + $"{1000 * trainer:0} ms per round"));
        report.Ours("script's idle time between two tasks", 1000 * Mean(i => tasks[i + 1]["began"] - tasks[i]["ended"]), "ms",
            note: string.Create(CultureInfo.InvariantCulture, $"wall-clock time; load average {Machine.LoadNow():0.0}"));
        double beside = Mean(i => tasks[i]["hostsEnded"] - tasks[i]["hostsBegan"]) / Mean(i => tasks[i]["ended"] - tasks[i]["began"]);
        report.Ours("load of the seed node and node while the script trains", 100 * beside, "% of a core", note:
            "in their first minute, including JIT compilation");

        static double Mean(Func<int, double> ofTask) => (ofTask(1) + ofTask(2)) / 2;
    }

    /// <summary>Returns the peak memory of the script without FedActors, in GB.</summary>
    private static double Plain(ScriptFederation federation) =>
        1024e-9 * double.Parse(federation.Run(ScriptFederation.Python, "train.py", "--plain"), CultureInfo.InvariantCulture);

    private static bool Lacks(BenchReport report, string what, params string[] modules)
    {
        const string Missing = "import importlib.util, sys; print(*(name for name in sys.argv[1:] if not importlib.util.find_spec(name)))";
        string? missing = PythonPeer.RunWith(ScriptFederation.Python, Missing, modules);
        if (missing != "")
        {
            report.Skip(what, $"{ScriptFederation.Python} lacks {missing}; set FEDACTORS_PYTHON to a Python that has it");
        }

        return missing != "";
    }
}
