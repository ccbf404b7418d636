namespace FedActors.Configuration.Validation;

/// <content>What a robust rule cannot do: protect with fewer updates than its theory asks for, or look at what nobody may see.</content>
internal static partial class Contradictions
{
    private static void RefuseRule(ConfigSection root, RunOptions run, StrategyOptions strategy)
    {
        if (run.Rule is not { } rule)
        {
            return;
        }

        Refuse(root, run.Versions is { Mixes: true }, "aggregation.rule",
            $"found {rule.Name}, but with run.mode = fedasync every model makes a version, and there are no others that it could be held against; set rule = mean or run.mode = fedbuff.");
        string needs = $"aggregation.rule = {rule.Name} needs {rule.UpdatesMin} updates in every round ({rule.UpdatesMinReason})";
        string with = $"with aggregation.rule = {rule.Name}";
        Refuse(root, rule.UpdatesMin > run.CohortSize, "run.cohort",
            $"found {run.CohortSize}, but {needs}; raise run.cohort{OrFewerAttackers(rule)}.");
        Refuse(root, rule.UpdatesMin > run.QuorumMax, "run.fedbuff.buffer",
            $"found {run.Versions?.BufferSize}, but {needs}; raise run.fedbuff.buffer{OrFewerAttackers(rule)}.");
        Refuse(root, rule.UpdatesMin > run.UploadsMin, "run.uploads-min",
            $"found {run.UploadsMin}, but {needs}; set uploads-min = {rule.UpdatesMin} or more, or leave it out.");
        Refuse(root, run.Encryption is not null, "aggregation.rule",
            $"found {rule.Name}, which looks at every update, but with aggregation.encryption nobody sees more than their sum; set rule = mean or encryption = none.");
        Refuse(root, run.Privacy is not null, "aggregation.rule",
            $"found {rule.Name}, but the noise of privacy.mechanism is that of a mean, which one centre moves by no more than the clip bound; set rule = mean or mechanism = none.");
        Refuse(root, run.Local.Compression.TopShare < 1 && rule is Median or TrimmedMean or Bulyan, "compression.top-k",
            $"found {run.Local.Compression.TopShare}, but {with} each value is judged by itself, and where most centres send none the outcome is zero: the model would stand still; "
            + "set top-k = 1, or a rule that judges whole updates, such as geometric-median.");
        Refuse(root, rule.StartsFromLastChange && (strategy.IsFedSgd || strategy.Create(run.Local).ServerVectors.Count > 0), "aggregation.rule",
            $"found {rule.Name}, which takes the model's last change for the last mean, but the server's step of strategy.name = {strategy.Name} is another; use fedavg or fedprox, or another rule.");
        Refuse(root, run.Late != LateUpdatePolicy.Refuse, "run.late",
            $"found carry, but {with} a centre has one vote in a round, and a late update would be its second; set late = refuse.");
    }

    private static string OrFewerAttackers(IRobustRule rule) => rule is Krum or MultiKrum or Bulyan ? $", or lower aggregation.{rule.Name}.attackers" : "";
}
