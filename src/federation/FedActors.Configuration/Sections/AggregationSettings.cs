using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class AggregationSettings
{
    public const long WeightLimit = 1 << 24;

    private static readonly SettingSection<SecAggOptions> Hidden = new SettingSection<SecAggOptions>()
        .Set("dropout-rate", Number(0, below: 1), o => o.DropoutRate,
            "The fraction of a cohort that may drop out without causing the round to fail.")
            .CountsAlways()
        .Set("corruption-rate", Number(0, below: 1), o => o.CorruptionRate,
            "The fraction of a cohort that may collude with the aggregator while the other sites' updates stay hidden.")
            .CountsAlways()
        .Set("stage-timeout", RunSettings.Wait, o => o.StageTimeout,
            "How long each short stage of secure aggregation (keys, shares, signatures, unmasking) waits for missing "
            + "responses. If too few sites have responded, the signature and unmasking stages wait longer, up to run.deadline, "
            + "as long as the missing sites are still present. This avoids retrying the round, which a site helps to unmask at "
            + "most twice. null means 5 s, but keys and shares are then awaited for up to 30 s each, in the first half of the "
            + "deadline.", usual: "null")
            .CountsAlways()
        .Set("weight-max", Long(1, WeightLimit), o => o.WeightMax,
            "The maximum weight of a site, in examples. A site with more examples is weighted as if it had this many. A higher "
            + "maximum leaves less precision for the masked values. null means 1000 if a clipping norm fixes the ring, and "
            + "otherwise each site's true weight.", usual: "null")
            .CountsAlways()
        .Set("paillier-key-bits",
            Whole(PaillierPublicKey.BitsMin, PaillierPublicKey.BitsMax).Unless(v => PaillierPublicKey.IsLength(v)
                ? null
                : $"found {v}; expected a multiple of {PaillierPublicKey.BitsStep}, for example paillier-key-bits = 3072."),
            o => o.KeyBits,
            "The Paillier key length in bits. 2048 gives about 112 bits of security; 3072 gives about 128 and takes three "
            + "times as long.")
            .CountsWhen(o => o.Kind == SecAggKind.Paillier)
            .In(When("aggregation.encryption = paillier", o => o.Run.Encryption?.Kind == SecAggKind.Paillier));

    private static readonly SettingSection<SecAggOptions?> Encryption = new SettingSection<SecAggOptions?>()
        .Set("encryption", OneOf<EncryptionKind>(),
            o => o switch
            {
                null => EncryptionKind.None,
                { FollowsQuorum: true } => EncryptionKind.Auto,
                { Kind: SecAggKind.Secagg } => EncryptionKind.Secagg,
                { Kind: SecAggKind.Paillier } => EncryptionKind.Paillier,
                _ => EncryptionKind.SecaggPlus,
            },
            (_, v) => v switch
            {
                EncryptionKind.None => null,
                EncryptionKind.Auto => new SecAggOptions { FollowsQuorum = true },
                EncryptionKind.Secagg => new SecAggOptions { Kind = SecAggKind.Secagg },
                EncryptionKind.Paillier => new SecAggOptions { Kind = SecAggKind.Paillier },
                _ => new SecAggOptions { Kind = SecAggKind.SecaggPlus },
            },
            "How updates are hidden from the aggregator. null means \"auto\" for training on the sites' own data, unless "
            + "another setting excludes masks; \"secagg\" for a study of three or more sites; and otherwise \"none\". "
            + "\"auto\": masks that any majority of a round can remove from its sum if it reaches the quorum, even two sites. "
            + "\"none\": updates are not hidden, which needs each site's permission unmasked-updates. "
            + "\"secagg\": three or more sites mask their updates "
            + "so that only the cohort's sum can be unmasked, and every site shares secrets with every other. \"secagg-plus\": "
            + "like \"secagg\", but in cohorts of more than a few dozen sites, each site shares secrets with only a random "
            + "subset of the others. \"paillier\": sites encrypt their updates, and a minimum number of key holders must "
            + "cooperate to decrypt the sum. Paillier suits models of a few thousand parameters and cohorts of at most 128; a "
            + "model that is too large is rejected. Without training.clip-norm, stated masks take about 8 bits a value. In a "
            + "cluster, a cohort has at most 8192 sites and each site shares secrets with at most 400 others; a seed node "
            + "checks this at startup.", usual: "null")
            .Protects(Unless("aggregation.encryption", "none"))
        .With(Hidden, o => o ?? new SecAggOptions(), (o, v) => o is null ? null : v, when: o => o is not null)
            .In(When("aggregation.encryption", o => o.Run.Encryption is not null));

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .With(RuleSettings.Section, o => o, (_, v) => v).In(TheRun)
        .With(Encryption, o => o.Encryption);
}

/// <summary>The values of <c>aggregation.encryption</c>.</summary>
internal enum EncryptionKind { None, Auto, Secagg, SecaggPlus, Paillier }
