using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Sums;
using static FedActors.Core.Tests.Rounds.MaskedSteps;

namespace FedActors.Core.Tests.Rounds;

/// <summary>
/// Tests the aggregator's state machine through the stages of secure aggregation. The message contents are irrelevant here.
/// </summary>
public sealed class MaskedRoundTests
{
    private static readonly RunOptions Options = Samples.Options with
    {
        CohortSize = 4,
        UploadsMin = 2,
        MembersMin = 4,
        Local = new LocalTraining { ClipNorm = 1 },
        Encryption = new SecAggOptions { DropoutRate = 0.25, CorruptionRate = 0, Dimension = 3, StageTimeout = TimeSpan.FromSeconds(2) },
    };

    [Fact]
    public void Task_says_what_all_parties_must_agree_on()
    {
        RunDriver run = Started();

        SecAggSetting setting = run.Plan.Masked!.Setting;
        Assert.Equal(("test", 1, 1, 4, 3, 3), (setting.RunId, setting.Round.Value, setting.Attempt, setting.CohortMax, setting.Dimension, setting.Degree));
        Assert.All(run.Effects.OfType<RoundEffect.Send>(), send => Assert.Equal(run.Plan.Masked, Assert.IsType<ClientMessage.TrainTask>(send.Message).Masked));
        Assert.Contains("timer Masking 2", Transcript.Of(run.Effects));
    }

    [Fact]
    public void Whole_round_from_keys_to_the_sum()
    {
        RunDriver run = Started();
        All(run, SecAggStage.Advertising);
        Assert.Equal("end Advertising", Transcript.Of(run.Effects)[^1]);
        Ended(run, SecAggStage.Advertising, [0, 1, 2, 3]);
        All(run, SecAggStage.Sharing);
        Ended(run, SecAggStage.Sharing, [0, 1, 2, 3]);
        foreach (int client in run.Cohort)
        {
            run.Delivers(client);
        }

        Assert.Equal("end Masking", Transcript.Of(run.Effects)[^1]);
        Ended(run, SecAggStage.Masking, [0, 1, 2, 3]);
        All(run, SecAggStage.Signing);
        Ended(run, SecAggStage.Signing, [0, 1, 2, 3]);
        All(run, SecAggStage.Revealing);
        Assert.Equal("close", Transcript.Of(run.Effects)[^1]);
        run.Closed().Journal(CommitOutcome.Committed);
        Assert.Equal(1, run.Machine.Committed.Value);
    }

    [Fact]
    public void Run_whose_centres_open_no_more_sums_of_a_round_ends_and_says_so()
    {
        RunDriver run = new RunDriver(Options with { AttemptsMax = 2 }).Start().Joins(0, 1, 2, 3);
        for (int attempt = 1; attempt <= 2; attempt++)
        {
            foreach (int client in run.Cohort.ToArray())
            {
                run.Says(client, Spent(run, client, SeenRun.SpentWords(new RoundNumber(1))));
                if (run.Machine.Round is null)
                {
                    break;
                }
            }

            run.Due(RunTimer.Retry);
        }

        run.ExpectEnd(RunEndReason.UnmaskingsSpent, 0);
        Assert.StartsWith("round 1 failed 2 times in a row; 4 site(s) reached the limit of 2 unmasked sums from the same model", run.End.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, RunEndReason.UnmaskingsSpent)]
    [InlineData(false, null)]
    internal void The_type_of_a_refusal_decides_and_a_damaged_offer_is_ignored(bool isSpent, RunEndReason? end)
    {
        RunDriver run = new RunDriver(Options with { Population = 4 }).Start().Joins(0, 1, 2, 3);
        foreach (int client in run.Cohort)
        {
            run.Says(client, new AggregatorMessage.TaskDeclined(run.KeyOf(client), "no") { IsSpent = isSpent, OpenedSums = [1] });
        }

        Assert.Equal(end, run.Machine.End?.Reason);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(3, false)]
    [InlineData(4, true)]
    [InlineData(5, true)]
    [InlineData(6, true)]
    [InlineData(7, false)]
    public void A_run_ends_at_once_unless_absent_sites_could_still_unmask_its_round(int population, bool fails)
    {
        RunDriver run = new RunDriver(Options with { Population = population }).Start().Joins(0, 1, 2, 3);
        foreach (int client in run.Cohort)
        {
            run.Says(client, Spent(run, client, SeenRun.SpentModelWords));
        }

        Assert.Null(run.Machine.Round);
        Assert.Equal(
            fails, run.Machine.End is { Reason: RunEndReason.UnmaskingsSpent } end && end.Detail.Contains("--set seed=NUMBER"));
    }

    [Fact]
    public void Only_the_site_whose_keys_are_missing_holds_up_the_exchange()
    {
        RunDriver run = Started();
        Array.ForEach([0, 1, 3], slot => Answer(run, slot, SecAggStage.Advertising));

        Assert.Equal([true, true, false, true], Enumerable.Range(0, 4).Select(run.Machine.Round!.WaitsForOthers));
        Assert.DoesNotContain(Enumerable.Range(0, 4), ToBodies(Started()).Machine.Round!.WaitsForOthers);
    }

    [Fact]
    public void Centres_that_open_no_more_sums_of_a_round_are_asked_for_it_only_where_others_are_too_few()
    {
        RunDriver run = new RunDriver(Options).Start().Joins(0, 1, 2, 3, 4, 5, 6, 7, 8);
        int[] first = SpendAll(run);
        Assert.Equal(4, run.Cohort.Length);
        Assert.Empty(run.Cohort.Intersect(first));

        int[] second = SpendAll(run);
        Assert.Equal(Enumerable.Range(0, 9).Except(first).Except(second), run.Cohort[..1]);
        Assert.Equal(4, run.Cohort.Length);

        static int[] SpendAll(RunDriver run)
        {
            int[] cohort = run.Cohort;
            foreach (int client in cohort)
            {
                run.Says(client, Spent(run, client, SeenRun.SpentWords(new RoundNumber(1))));
            }

            run.Due(RunTimer.Retry);
            return cohort;
        }
    }

    [Fact]
    public void Unmasking_waits_for_no_more_shares_than_it_needs()
    {
        RunDriver run = AtRevealing();

        Reply(run, 0, SecAggStage.Revealing);
        run.Step(Taken(run, 0, SecAggStage.Revealing, isEnough: true));
        Assert.Equal("close", Transcript.Of(run.Effects)[^1]);
    }

    [Fact]
    public void Nobody_is_asked_to_reveal_before_the_store_has_said_that_this_aggregator_leads()
    {
        RunDriver run = AtSigning(Started());
        All(run, SecAggStage.Signing);

        EndedOnly(run, SecAggStage.Signing, [0, 1, 2, 3]).Expect("who leads");
        Leads(run, CommitOutcome.Unknown).Expect("timer Retry 1");
        run.Due(RunTimer.Retry).Expect("who leads");
        Leads(run, CommitOutcome.Committed);
        Assert.Equal(4, Asked(run).Length);
    }

    [Fact]
    public void Aggregator_that_leads_no_more_opens_nothing()
    {
        RunDriver run = AtSigning(Started());
        All(run, SecAggStage.Signing);
        EndedOnly(run, SecAggStage.Signing, [0, 1, 2, 3]);

        Leads(run, CommitOutcome.Fenced);

        Assert.Empty(Asked(run));
        run.ExpectEnd(RunEndReason.SteppedDown, 0);
    }

    [Fact]
    public void Shares_are_waited_for_beyond_the_time_of_their_stage_while_too_few_are_here()
    {
        RunDriver run = AtRevealing();
        Answer(run, 0, SecAggStage.Revealing);

        run.At(2).Due(RunTimer.Masking).Expect("timer Masking 2");
        Reply(run, 1, SecAggStage.Revealing);
        run.Step(Taken(run, 1, SecAggStage.Revealing, isEnough: true)).Expect("no timer Masking", "close");
    }

    [Fact]
    public void Shares_are_waited_for_no_longer_than_a_round_may_take()
    {
        RunDriver run = AtRevealing();

        run.At(Options.Deadline.TotalSeconds).Due(RunTimer.Masking).Expect("no timer Masking", "close");
    }

    [Fact]
    public void Signatures_that_are_enough_end_their_stage_as_soon_as_its_time_is_over()
    {
        RunDriver run = AtSigning(Started());
        Reply(run, 0, SecAggStage.Signing);
        run.Step(Taken(run, 0, SecAggStage.Signing));
        run.At(2).Due(RunTimer.Masking).Expect("timer Masking 2");

        Reply(run, 1, SecAggStage.Signing);
        run.Step(Taken(run, 1, SecAggStage.Signing, isEnough: true)).Expect("no timer Masking", "end Signing");
    }

    [Fact]
    public void Survivors_that_decline_or_are_lost_are_not_waited_for()
    {
        RunDriver run = AtRevealing();
        foreach (int slot in (int[])[0, 1])
        {
            Answer(run, slot, SecAggStage.Revealing);
        }

        run.Says(run.Cohort[2], new AggregatorMessage.TaskDeclined(run.Plan.KeyOf(2), "it could not be written down")).Expect();
        run.Says(run.Cohort[3], new AggregatorMessage.Goodbye());

        Assert.Equal("close", Transcript.Of(run.Effects).Last(line => line == "close"));
    }

    [Fact]
    public void Survivor_that_is_back_in_the_same_life_is_asked_again()
    {
        RunDriver run = AtRevealing();
        int client = run.Cohort[2];
        run.Says(client, new AggregatorMessage.Goodbye());

        run.Hello(client);

        Assert.Equal([2], Asked(run));
    }

    [Fact]
    public void Who_misses_a_stage_has_dropped_out_and_the_others_go_on()
    {
        RunDriver run = Started();
        foreach (int slot in (int[])[0, 1, 3])
        {
            Answer(run, slot, SecAggStage.Advertising);
        }

        run.At(2).Due(RunTimer.Masking).Expect("no timer Masking", "end Advertising");
        Ended(run, SecAggStage.Advertising, [0, 1, 3]);
        Assert.Equal(["[slot 2 DroppedOut]", $"cancel 1.1.2 -> {run.Cohort[2]}#1"], Transcript.Of(run.Effects)[..2]);
        Assert.Equal(SlotOutcome.DroppedOut, run.Machine.Round!.OutcomeOf(2));
    }

    [Fact]
    public void Who_breaks_a_rule_is_out_and_told_so()
    {
        RunDriver run = Started();
        Reply(run, 1, SecAggStage.Advertising);

        run.Step(Taken(run, 1, SecAggStage.Advertising, "rule BadSignature"));

        Assert.Equal(["[slot 1 Refused]", $"cancel 1.1.1 -> {run.Cohort[1]}#1"], Transcript.Of(run.Effects));
    }

    [Fact]
    public void Reply_of_another_stage_or_a_second_one_is_not_looked_at()
    {
        RunDriver run = Started();
        Reply(run, 0, SecAggStage.Sharing);
        Assert.Empty(run.Effects);
        Reply(run, 0, SecAggStage.Advertising);
        Assert.Single(run.Effects.OfType<RoundEffect.TakeReply>());
        Reply(run, 0, SecAggStage.Advertising);
        Assert.Empty(run.Effects);
    }

    [Fact]
    public void Stage_that_cannot_go_on_fails_the_attempt_and_nothing_was_revealed()
    {
        RunDriver run = Started();
        All(run, SecAggStage.Advertising);

        run.Step(new RunInput.ForRound(new RoundInput.StageEnded(run.Plan.Round, 1, SecAggStage.Advertising, "rule TooFew", [])));

        Assert.Contains("[round 1.1 failed]", Transcript.Of(run.Effects));
        Assert.DoesNotContain(run.Effects, effect => effect is RoundEffect.Close);
    }

    [Fact]
    public void Lost_asks_are_sent_again()
    {
        RunDriver run = Started();
        All(run, SecAggStage.Advertising);
        Ended(run, SecAggStage.Advertising, [0, 1, 2, 3]);
        Answer(run, 2, SecAggStage.Sharing);

        run.Due(RunTimer.Resend);

        Assert.Equal([0, 1, 3], run.Effects.OfType<RoundEffect.Send>().Where(send => send.Message is ClientMessage.Secure).Select(send => ((ClientMessage.Secure)send.Message).Key.Slot));
    }

    [Fact]
    public void Restarted_client_knows_none_of_its_secrets_and_is_out_of_this_attempt()
    {
        RunDriver run = Started();
        All(run, SecAggStage.Advertising);
        Ended(run, SecAggStage.Advertising, [0, 1, 2, 3]);

        run.Hello(run.Cohort[2], incarnation: 2);

        Assert.Equal(SlotOutcome.DroppedOut, run.Machine.Round!.OutcomeOf(2));
        Assert.DoesNotContain(run.Effects.OfType<RoundEffect.Send>(), send => send.Message is ClientMessage.TrainTask);
    }

    [Fact]
    public void Deadline_before_anybody_could_mask_fails_the_attempt()
    {
        RunDriver run = Started();
        run.Due(RunTimer.Deadline);

        Assert.Contains("[round 1.1 failed]", Transcript.Of(run.Effects));
        Assert.Contains("stage Advertising", run.Machine.Round?.FailureReason ?? run.Effects.OfType<RoundEffect.Report>().Select(report => report.Event).OfType<RunEvent.RoundFailed>().Single().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Distributed_noise_is_in_the_ledger_before_anybody_is_asked_to_reveal()
    {
        RunOptions options = Options with
        {
            Local = new LocalTraining(),
            Privacy = new ClientPrivacy { Mechanism = PrivacyMechanism.Distributed, PopulationSize = 4, NoiseMultiplier = 1, EpsilonMax = 10, Delta = 0.1, Accountant = AccountantKind.Rdp },
        };
        RunDriver run = AtSigning(Started(options));
        All(run, SecAggStage.Signing);

        Ended(run, SecAggStage.Signing, [0, 1, 2, 3]);
        run.Expect("charge");
        run.Step(new RunInput.ForRound(new RoundInput.Charged(
            CommitOutcome.Committed, new PrivacyDraw("default", 1, "test", run.Plan.Round, 1, new Epoch(1), 1, 1), new PrivacyStanding(1, 2, 3))));
        Assert.Equal(4, run.Effects.OfType<RoundEffect.Send>().Count(send => send.Message is ClientMessage.Secure { Ask: SecAggAsk.Reveal }));
    }

    [Fact]
    public void Fewer_members_than_can_hide_each_other_are_waited_for()
    {
        RunDriver run = new RunDriver(Options with { MembersMin = 2 }).Start().Joins(0, 1);

        Assert.Null(run.Machine.Round);
        run.Joins(2, 3);
        Assert.NotNull(run.Machine.Round);
    }

    /// <summary>The slots that are asked to reveal shares.</summary>
    private static int[] Asked(RunDriver run) => [.. run.Effects.OfType<RoundEffect.Send>().Select(send => send.Message)
        .OfType<ClientMessage.Secure>().Where(secure => secure.Ask is SecAggAsk.Reveal).Select(secure => secure.Key.Slot)];

    private static RunDriver Started(RunOptions? options = null)
    {
        var run = new RunDriver(options ?? Options);
        return run.Step(new RunInput.Start(new Epoch(1), Samples.Digest("initial"), null, Privacy: new PrivacyStanding(0, 0, 1))).Joins(0, 1, 2, 3);
    }

    private static RunDriver AtSigning(RunDriver run)
    {
        All(run, SecAggStage.Advertising);
        Ended(run, SecAggStage.Advertising, [0, 1, 2, 3]);
        All(run, SecAggStage.Sharing);
        Ended(run, SecAggStage.Sharing, [0, 1, 2, 3]);
        foreach (int client in run.Cohort)
        {
            run.Delivers(client);
        }

        return Ended(run, SecAggStage.Masking, [0, 1, 2, 3]);
    }

    private static RunDriver AtRevealing()
    {
        RunDriver run = AtSigning(Started());
        All(run, SecAggStage.Signing);
        return Ended(run, SecAggStage.Signing, [0, 1, 2, 3]);
    }

    private static AggregatorMessage.TaskDeclined Spent(RunDriver run, int client, string reason) =>
        new(run.KeyOf(client), reason) { IsSpent = true };
}
