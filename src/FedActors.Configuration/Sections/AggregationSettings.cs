using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

internal static class AggregationSettings
{
    private static readonly SettingSection<SecAggOptions> Hidden = new SettingSection<SecAggOptions>()
        .Set("dropout-rate", Number(0, below: 1), o => o.DropoutRate, "The share of a cohort that may drop out without the round's being given up.").CountsAlways()
        .Set("corruption-rate", Number(0, below: 1), o => o.CorruptionRate,
            "The share of a cohort that may collude with the aggregator without seeing anybody's update.").CountsAlways()
        .Set("stage-timeout", RunSettings.Wait, o => o.StageTimeout,
            "How long each of the short stages (keys, shares, signatures, unmasking) waits for those who have not answered. The last two go on until enough have, "
            + "while the others are members and for at most run.deadline, because centres open a sum of one round only twice.").CountsAlways()
        .Set("weight-max", Long(1, 1 << 24), o => o.WeightMax,
            "A centre with more examples counts as if it had this many: greater weights leave less of the ring to values.").CountsAlways()
        .Set("paillier-key-bits",
            Whole(PaillierPublicKey.BitsMin, PaillierPublicKey.BitsMax).Unless(v => PaillierPublicKey.IsLength(v)
                ? null
                : $"found {v}; wanted is a multiple of {PaillierPublicKey.BitsStep}, for example paillier-key-bits = 3072."),
            o => o.KeyBits,
            "The length of paillier keys: 2048 is taken for as strong as a cipher's key of 112 bits, 3072 for 128 and takes three times as long.").CountsWhen(o => o.Kind == SecAggKind.Paillier)
            .In(When("aggregation.encryption = paillier", o => o.Run.Encryption?.Kind == SecAggKind.Paillier));

    private static readonly SettingSection<SecAggOptions?> Encryption = new SettingSection<SecAggOptions?>()
        .Set("encryption", OneOf<EncryptionKind>(),
            o => o?.Kind switch { null => EncryptionKind.None, SecAggKind.Secagg => EncryptionKind.Secagg, SecAggKind.Paillier => EncryptionKind.Paillier, _ => EncryptionKind.SecaggPlus },
            (_, v) => v switch
            {
                EncryptionKind.None => null,
                EncryptionKind.Secagg => new SecAggOptions { Kind = SecAggKind.Secagg },
                EncryptionKind.Paillier => new SecAggOptions { Kind = SecAggKind.Paillier },
                _ => new SecAggOptions { Kind = SecAggKind.SecaggPlus },
            },

            "none; secagg: centres mask their updates so that only the sum over a cohort can be unmasked, everybody sharing secrets with everybody; secagg-plus: "
            + "the same over a sparse random graph, for cohorts beyond some dozens (smaller ones are complete here too). paillier: centres encrypt their updates for "
            + "several of them, of whom a threshold open the sum; for models of some thousand parameters and cohorts of at most 128. A model that is too large is "
            + "refused with the numbers. The sum has the same bits as without encryption. In a cluster at most 8192 centres can be asked, and each can share its "
            + "secrets with at most 400 others: a seed refuses more when it starts.")
        .With(Hidden, o => o ?? new SecAggOptions(), (o, v) => o is null ? null : v, when: o => o is not null)
            .In(When("aggregation.encryption", o => o.Run.Encryption is not null));

    public static SettingSection<RunOptions> Section { get; } = new SettingSection<RunOptions>()
        .With(RuleSettings.Section, o => o, (_, v) => v).In(TheRun)
        .With(Encryption, o => o.Encryption);
}

/// <summary>How updates are hidden from the aggregator, as it is named in a configuration.</summary>
internal enum EncryptionKind { None, Secagg, SecaggPlus, Paillier }
