namespace FedActors.Cli.Arguments;

/// <summary>Finds the settings that have to do with a word.</summary>
internal static class SettingSearch
{
    /// <summary>The field's usual words, with the settings that answer them. The most useful one comes first.</summary>
    public static readonly IReadOnlyList<(string[] Words, string[] Paths)> Topics =
    [
        (["straggler", "slow", "heterogeneous"],
            ["run.deadline", "run.over-selection", "run.late", "run.mode", "node.emulate", "fleet.sites"]),
        (["quorum", "min-clients", "min-nodes"], ["run.uploads-min", "run.members-min", "run.members-expected"]),
        (["timeout", "time-out"], ["run.deadline", "run.deadline-max", "run.silence-max", "run.wait-max", "run.time-budget"]),
        (["async", "asynchronous"], ["run.mode", "run.fedbuff.buffer", "run.fedasync.alpha"]),
        (["dropout", "drop-out", "crash", "churn"], ["faults.vanish", "faults.script", "run.uploads-min", "run.silence-max"]),
        (["fraction", "sampling"], ["run.cohort", "selection.name"]),
        (["lr"], ["training.learning-rate"]),
        (["non-iid", "skew"], ["partition.kind", "partition.alpha", "strategy"]),
        (["secagg", "mask"], ["aggregation.encryption", "node.policy.masks"]),
        (["dp"], ["privacy", "training.example-privacy"]),
        (["byzantine", "robust", "poisoning"], ["aggregation.rule", "faults.attack"]),
        (["bandwidth"], ["compression", "node.emulate.upload", "node.emulate.download"]),
    ];

    /// <summary>Returns the settings of the word's topic, then those that it names, and then those that mention it.</summary>
    public static IEnumerable<(string Path, SettingEntry Entry)> Find(string wanted, (string Path, SettingEntry Entry)[] all)
    {
        string stem = FindStem(wanted);
        return ListUsual(wanted).Select(path => all.First(each => each.Path == path))
            .Concat(all.Where(each => HasWord(each.Entry.Name, stem)))
            .Concat(all.Where(each => HasWord(each.Entry.Sentence, stem)))
            .DistinctBy(each => each.Path);
    }

    public static bool IsTopic(string word) => ListUsual(word).Any();

    private static IEnumerable<string> ListUsual(string word) =>
        Topics.Where(topic => topic.Words.Select(FindStem).Contains(FindStem(word))).SelectMany(topic => topic.Paths);

    private static string FindStem(string wanted)
    {
        string word = wanted.Trim().ToLowerInvariant().Replace('_', '-');
        return word.Length > 3 && word.EndsWith('s') ? word[..^1] : word;
    }

    /// <summary>Whether a word of the text begins with the stem. A hyphen counts as a space.</summary>
    private static bool HasWord(string text, string stem) =>
        stem.Length > 0 && $" {text.Replace('-', ' ')}".Contains($" {stem.Replace('-', ' ')}", StringComparison.OrdinalIgnoreCase);
}
