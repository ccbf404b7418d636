using Contracts;
using FedActors.Core.Identity;
using FedActors.Core.Privacy;
using FedActors.Core.Receipts;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Budget;
using FedActors.Security.Keys;
using FedActors.Storage.Audit;
using FedActors.Storage.Tests.Sqlite;
using Microsoft.Data.Sqlite;

namespace FedActors.Storage.Tests.Audit;

public sealed class ChargeAndReceiptAuditTests : IDisposable
{
    private const string Population = "hospitals";
    private static readonly ClientPrivacy Privacy = new() { Population = Population, PopulationSize = 1000, NoiseMultiplier = 1.1, EpsilonMax = 100, Delta = 1e-5, Accountant = AccountantKind.Rdp };

    private readonly SqliteGround _ground = new();
    private TrainedRun? _run;
    private RoundRecord? _last;

    public void Dispose() => _ground.Dispose();

    [Fact]
    public void A_run_that_was_paid_for_and_signed_is_sound()
    {
        Commit(Charge(1), signs: true);
        Commit(Charge(2), signs: true);

        AuditReport report = StoreAudit.Check(_ground.Reopen());

        Assert.Empty(report.Findings);
        Assert.Equal((4L, 2L), (report.Receipts, report.Charges));
    }

    [Theory]
    [InlineData("delete from receipts where round = 2", "damage: run run: round 2: the record references receipts with the root hash ")]
    [InlineData("update receipts set receipts = x'7b7d'", "damage: run run: round 1: ")]
    [InlineData("update receipts set receipts = cast(replace(cast(receipts as text), '\"examples\":10', '\"examples\":11') as blob) where round = 1", "damage: run run: round 1: the round's receipts were changed: their root hash is ")]
    [InlineData("update privacy_draws set noise_multiplier = 2 where version = 2", "damage: run run: round 2: the record has noise multiplier 1.1 and sampling rate 0.1; the ledger has 2 and 0.1.")]
    [InlineData("update privacy_draws set noise_multiplier = 0.5 where version = 1", "damage: run run: round 2: the record has epsilon ")]
    [InlineData("update privacy_draws set version = 3 where version = 2", "damage: the privacy ledger of hospitals has entry 3 instead of entry 2: entries are missing.")]
    [InlineData("delete from privacy_draws where version = 2", "damage: run run: round 2: the record references entry 2 of the privacy ledger of hospitals, but that entry is missing or does not belong to this round; the ledger has 1 entries.")]
    [InlineData("update privacy_draws set round = 7 where version = 1", "damage: run run: round 1: the record references entry 1 of the privacy ledger of hospitals, but that entry is missing or does not belong to this round;")]
    public void What_was_changed_by_hand_is_found(string meddling, string finding)
    {
        Commit(Charge(1), signs: true);
        Commit(Charge(2), signs: true);
        Meddle(meddling);

        AuditReport report = StoreAudit.Check(_ground.Reopen());

        Assert.Contains(report.Findings, found => found.ToString().StartsWith(finding, StringComparison.Ordinal));
        Assert.False(report.IsSound);
    }

    [Fact]
    public void A_round_without_a_charge_after_one_with_it_is_found()
    {
        Commit(Charge(1));
        Commit(null);

        Assert.StartsWith("damage: run run: round 2: the record has no privacy cost", Assert.Single(StoreAudit.Check(_ground.Store).Findings).ToString());
    }

    [Fact]
    public void An_epsilon_that_is_too_small_is_found()
    {
        Commit(Charge(1) with { Epsilon = 0.001 });

        Assert.StartsWith("damage: run run: round 1: the record has epsilon 0.001, but the first 1 ledger entries give epsilon ", Assert.Single(StoreAudit.Check(_ground.Store).Findings).ToString());
    }

    [Fact]
    public void Charges_that_are_what_the_settings_ask_for_are_sound()
    {
        Commit(Charge(1));

        Assert.Empty(CheckAgainst(Privacy).Findings);
    }

    [Fact]
    public void Noise_that_the_run_was_not_set_to_is_found_although_the_ledger_agrees_with_itself()
    {
        Commit(Charge(1));

        Assert.Equal(
            "damage: run run: round 1: entry 1 of the privacy ledger of hospitals has noise multiplier 1.1 and sampling rate 0.1; the run's settings require 0.8 and 0.1.",
            Assert.Single(CheckAgainst(Privacy with { NoiseMultiplier = 0.8 }).Findings).ToString());
    }

    [Fact]
    public void An_entry_of_an_attempt_that_failed_is_held_against_the_settings_too()
    {
        Commit(Charge(1));
        Assert.Equal(CommitOutcome.Committed, _ground.Store.OpenLedger(SomeSeeds.A).Append(new PrivacyDraw(Population, 2, "run", new RoundNumber(2), 1, _run!.Epoch, 9, 0.1)));

        Assert.StartsWith("damage: run run: round 2: entry 2 of the privacy ledger of hospitals has noise multiplier 9 and sampling rate 0.1;", Assert.Single(CheckAgainst(Privacy).Findings).ToString());
    }

    [Fact]
    public void Charges_from_before_a_run_was_corrected_are_held_against_what_it_was_set_to_then()
    {
        RegisteredRun run = new("run", Records.Digest("mistaken"), "9", Core.Safetensors.ModelFile.Digest(TrainedRun.ModelOf(0)), RunWish.Run, default);
        _ground.Store.Runs.Open(run);
        Epoch mistaken = _ground.Lead(SomeSeeds.A);
        var failed = new PrivacyDraw(Population, 1, "run", new RoundNumber(1), 1, mistaken, 9, 0.1);
        Assert.Equal(CommitOutcome.Committed, _ground.Store.OpenLedger(SomeSeeds.A).Append(failed));
        Epoch corrected = _ground.Lead(SomeSeeds.A);
        _ground.Store.Runs.Correct(run with { Configuration = Records.Digest("configuration"), Settings = "1.1" }, SomeSeeds.A, corrected);
        PrivacyDraw[] draws = [failed, failed with { Version = 2, NoiseMultiplier = 1.1 }];
        Commit(Charge(2) with { Epsilon = new PrivacyLedger(Privacy, 100, "run", draws).Budget.Epsilon });

        Assert.Empty(StoreAudit.Check(_ground.Store, settingsOf: run => new StoredSettings(run.Configuration, new RunOptions
        {
            RunId = run.RunId, Seed = 1, RoundsMax = 9, CohortSize = 100, Privacy = Privacy with { NoiseMultiplier = double.Parse(run.Settings, System.Globalization.CultureInfo.InvariantCulture) },
        })).Findings);
    }

    [Fact]
    public void Other_promises_than_the_settings_make_are_found()
    {
        Commit(Charge(1));
        Assert.Contains("the round's privacy mechanism, population, delta and accountant are (Central, hospitals, 1E-05, Rdp); the run's settings specify (Central, hospitals, 1E-06, Rdp).", Sentence(Privacy with { Delta = 1e-6 }));
        Assert.EndsWith(", but the run's settings allow at most 0.1.", Sentence(Privacy with { EpsilonMax = 0.1 }));
        Assert.Contains("the run's settings require 0 and 0.", Sentence(null));

        string Sentence(ClientPrivacy? settings) => CheckAgainst(settings).Findings[0].Sentence;
    }

    [Fact]
    public void A_private_run_without_any_charge_is_found_from_its_first_round_on()
    {
        Commit(null);

        Assert.StartsWith("damage: run run: round 1: the record has no privacy cost", Assert.Single(CheckAgainst(Privacy).Findings).ToString());
    }

    [Fact]
    public void Fewer_shares_of_the_noise_than_the_charge_needs_are_found()
    {
        Commit(Charge(1, PrivacyMechanism.Distributed));
        var masks = new SecAggOptions { DropoutRate = 0.2, CorruptionRate = 0.1 };

        Assert.Equal(
            "damage: run run: round 1: only 2 sites added their shares of the noise, but the recorded privacy cost assumes noise from 3 or more sites.",
            Assert.Single(CheckAgainst(Privacy with { Mechanism = PrivacyMechanism.Distributed }, masks).Findings).ToString());
    }

    [Fact]
    public void What_could_not_be_computed_for_want_of_settings_is_said()
    {
        Commit(Charge(1));

        AuditReport report = StoreAudit.Check(_ground.Store, settingsOf: run => new StoredSettings(run.Configuration, null));

        Assert.Equal(
            "warning: run run: the run's settings are not known, so its 1 entries in the privacy ledger of hospitals were not verified.",
            Assert.Single(report.Findings).ToString());
        Assert.True(report.IsSound);
    }

    [Fact]
    public void A_receipt_of_no_counted_update_and_one_that_nobody_signed_are_found()
    {
        Commit(null, signs: true, forge: receipt => receipt with { Receipt = receipt.Receipt with { Client = new ClientId(77) } });

        Assert.Equal(
            [
                "damage: run run: round 1: the receipt of client-77 for round 1 attempt 1 slot 0 matches no update in the record.",
                "damage: run run: round 1: the signature on the receipt of client-77 for round 1 attempt 1 slot 0 does not match its certificate.",
            ],
            StoreAudit.Check(_ground.Store).Findings.Take(2).Select(finding => finding.ToString()));
    }

    [Fact]
    public void Receipts_of_one_process_are_said_to_be_unchecked()
    {
        Commit(null, signs: true, forge: receipt =>
        {
            byte[] certificate = LocalSites.CertificateOf(receipt.Receipt.Client);
            return new SignedReceipt(receipt.Receipt with { Certificate = Sha256Digest.Of(certificate) }, receipt.Seal with { Certificate = certificate });
        });

        AuditReport report = StoreAudit.Check(_ground.Store);

        Assert.Equal("warning: run run: the signatures on the run's receipts were not checked, because the run took place in a single process and used temporary keys that no longer exist.", Assert.Single(report.Findings).ToString());
        Assert.True(report.IsSound);
    }

    [Fact]
    public void Who_signed_is_checked_only_where_the_roots_are_known()
    {
        Commit(null, signs: true);

        Assert.False(StoreAudit.Check(_ground.Store).HasCheckedSigners);
        AuditReport report = StoreAudit.Check(_ground.Store, signerFlaw: receipt => receipt.Receipt.Client == new ClientId(1) ? "unknown" : null);
        Assert.True(report.HasCheckedSigners);
        Assert.Equal(
            "damage: run run: round 1: the receipt of client-1 for round 1 attempt 1 slot 1 is not signed by a site of the federation: unknown.",
            Assert.Single(report.Findings).ToString());
    }

    private void Commit(PrivacyCharge? charge, bool signs = false, Func<SignedReceipt, SignedReceipt>? forge = null)
    {
        _run ??= new TrainedRun(_ground.Store, SomeSeeds.A);
        int round = (_last?.Round.Value ?? 0) + 1;
        RoundRecord record = Records.Make(round, _run.Epoch, _last) with
        {
            Attempt = 1,
            Model = Core.Safetensors.ModelFile.Digest(TrainedRun.ModelOf(round - 1)),
            NextModel = _run.Models.Put(TrainedRun.ModelOf(round)),
            Metrics = new RoundMetrics(null, null, null, null, null, 2),
            Cohort = [new ClientId(0), new ClientId(1)],
            Accepted = [.. Enumerable.Range(0, 2).Select(slot => new AcceptedUpdate(
                new TaskKey(new RoundNumber(round), 1, slot), new ClientId(slot), new Incarnation(1), 10, 10, Records.Digest("body")))],
            Privacy = charge,
        };
        if (signs)
        {
            SignedReceipt[] receipts = [.. SignedReceipts.Of(record).Select(forge ?? (receipt => receipt))];
            record = record with { ReceiptsRoot = SignedReceipt.RootOf(receipts) };
            _ground.Store.Receipts.Keep(record.RunId, record.Round, record.ReceiptsRoot!.Value, receipts);
        }

        if (charge is not null)
        {
            Assert.Equal(CommitOutcome.Committed, _ground.Store.OpenLedger(SomeSeeds.A).Append(new PrivacyDraw(
                Population, charge.LedgerVersion, record.RunId, record.Round, 1, _run.Epoch, charge.NoiseMultiplier, charge.SamplingRate)));
        }

        Assert.Equal(CommitOutcome.Committed, _ground.Store.OpenJournal(SomeSeeds.A).Append(record));
        _last = record;
    }

    private AuditReport CheckAgainst(ClientPrivacy? privacy, SecAggOptions? masks = null) => StoreAudit.Check(_ground.Store, settingsOf: run => new StoredSettings(
        run.Configuration, new RunOptions { RunId = run.RunId, Seed = 1, RoundsMax = 9, CohortSize = 100, Privacy = privacy, Encryption = masks }));

    private static PrivacyCharge Charge(int version, PrivacyMechanism mechanism = PrivacyMechanism.Central)
    {
        double rate = mechanism == PrivacyMechanism.Central ? 0.1 : 1;
        PrivacyDraw[] draws = [.. Enumerable.Range(1, version).Select(number => new PrivacyDraw(Population, number, "run", new RoundNumber(number), 1, new Epoch(1), 1.1, rate))];
        double epsilon = new PrivacyLedger(Privacy, 100, "run", draws).Budget.Epsilon;
        return new PrivacyCharge(mechanism, Population, version, epsilon, 1e-5, AccountantKind.Rdp, 1.1, rate, 1, 1);
    }

    private void Meddle(string sql)
    {
        _ground.Close();
        using var connection = new SqliteConnection($"Data Source={_ground["federation.db"]};Pooling=False");
        connection.Open();
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = sql;
        Assert.True(command.ExecuteNonQuery() > 0, "The meddling changed nothing.");
    }
}
