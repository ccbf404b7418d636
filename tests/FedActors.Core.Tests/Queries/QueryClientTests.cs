using System.Runtime.InteropServices;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;
using FedActors.Core.Receipts;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Keys;
using FedActors.Security.Sums;

namespace FedActors.Core.Tests.Queries;

/// <summary>Tests the sites' clients in a masked computation whose aggregator may be dishonest.</summary>
public sealed class QueryClientTests : IDisposable
{
    private static readonly Sha256Digest First = Sha256Digest.Of("first"u8), Second = Sha256Digest.Of("second"u8);

    private readonly LocalSites _identities = new();
    private readonly SiteMemory[] _memories = [.. Enumerable.Range(0, 5).Select(_ => new SiteMemory(() => default))];
    private readonly string[]?[] _cores = new string[]?[5];
    private int _processes;

    public void Dispose() => _identities.Dispose();

    [Fact]
    public void Masks_cancel_in_the_sum_of_all_sites_and_in_no_smaller_one()
    {
        long[] bodies = [.. Agree("run", 0, 1, 2, 3).Select(site => site.Answer(site.Task, 10 + site.Number)!.Value)];

        Assert.Equal(46, bodies.Aggregate((sum, body) => unchecked(sum + body)));
        Assert.All(Enumerable.Range(1, 14), some => Assert.NotInRange(
            bodies.Where((_, site) => ((some >> site) & 1) == 1).Aggregate((sum, body) => unchecked(sum + body)), -1000, 1000));
    }

    [Fact]
    public void Masks_do_not_cancel_if_a_site_is_sent_another_query()
    {
        Site[] sites = Agree("run", 0, 1, 2);

        long sum = sites.Select(site => site.Answer(site.Next(2, site.Number == 0 ? First : Second), 1)!.Value).Aggregate((a, b) => unchecked(a + b));

        Assert.NotInRange(sum, -1000, 1000);
    }

    [Fact]
    public void Masks_of_follow_ups_cancel_only_for_the_same_query()
    {
        Site[] sites = Agree("run", 0, 1, 2);
        Array.ForEach(sites, site => site.Answer(site.Task, 1));
        long Sum(Func<Site, long?> answer) => sites.Aggregate(0L, (sum, site) => unchecked(sum + answer(site)!.Value));

        Assert.Equal(21, Sum(site => site.FollowUp(round: 1, number: 1, "first"u8)));
        Assert.NotInRange(Sum(site => site.FollowUp(round: 1, number: 2, [(byte)(site.Number / 2)])), -1000, 1000);
    }

    [Fact]
    public void No_order_of_tasks_and_follow_ups_makes_a_site_use_a_mask_twice()
    {
        (Site site, Random random, int round) = (Agree("run", 0, 1, 2)[0], new(46), 1);
        Assert.Null(site.FollowUp(round, 1, "first"u8));
        List<long?> bodies = [site.Answer(site.Task, 7)];
        for (int attempt = 2; attempt < 500; attempt++)
        {
            bodies.Add(random.Next(8) == 0 ? site.Answer(site.Next(++round, First), 7)
                : site.FollowUp(Math.Max(1, round + random.Next(-1, 2)), random.Next(0, 5), "first"u8));
            Assert.NotNull(site.Answer(site.Next(round, First, attempt), 7));
        }

        Assert.InRange(bodies.OfType<long>().Count(), round + 20, 300);
        Assert.Distinct(bodies.OfType<long>());
    }

    [Fact]
    public void Site_whose_answer_has_changed_does_not_cover_it_with_the_same_mask()
    {
        Site site = Agree("run", 0, 1, 2)[0];
        long? body = site.Answer(site.Next(2, Second), 7);
        Assert.Equal(body, site.Answer(site.Next(2, Second, attempt: 2), 7));

        site.Take(new ClientInput.FromAggregator(new ClientMessage.Answer(site.Task.Key, UpdateAnswer.RefusedInvalid)));

        Assert.Null(site.Answer(site.Next(2, Second, attempt: 3), 8));
        Assert.Equal("the site's keys were already used to mask another answer in round 2", site.Declined);
    }

    [Theory]
    [InlineData("shrunk", "the list of keys has 3 sites, but the task specifies 4")]
    [InlineData("twice", "the key in slot 3 is not valid: site client-2 already has another slot")]
    [InlineData("swapped", "the key in slot 3 is not valid: its site has not signed it")]
    [InlineData("other run", "the key in slot 3 is not valid: its site has not signed it")]
    [InlineData("own key replayed", "this site's key is missing from the list of keys")]
    public void Site_sends_nothing_under_a_list_that_was_tampered_with(string change, string reason)
    {
        Site[] sites = Offer("run", 0, 1, 2, 3);
        SecAggReply.Keys[] keys = [.. sites.Select(site => site.Offered!)];
        sites[0].List(change switch
        {
            "shrunk" => keys[..3],
            "twice" => [.. keys[..3], Offer("run", 0, 1, 4, 2)[3].Offered!],
            "swapped" => [.. keys[..3], keys[3] with { Advertisement = keys[3].Advertisement with { MaskKey = keys[1].Advertisement.MaskKey } }],
            "other run" => [.. keys[..3], Offer("other", 0, 1, 2, 3)[3].Offered!],
            _ => [Offer("run", 0, 1, 2, 3)[0].Offered!, .. keys[1..]],
        });

        Assert.Null(sites[0].Answer(sites[0].Task, 1));
        Assert.StartsWith(reason, sites[0].Declined);
    }

    [Fact]
    public void Site_declines_unmasked_queries_training_and_cohorts_below_its_policy()
    {
        ClientMessage.TrainTask task = TaskOf("run", slot: 0, sites: 4);

        Assert.Contains("has approved masked answers", DeclineOf(task with { Query = task.Query! with { IsMasked = false } }));
        Assert.Contains("the task is not a query", DeclineOf(task with { Query = null }));
        Assert.Contains("secure aggregation needs 3", DeclineOf(TaskOf("run", slot: 0, sites: 2)));
        Assert.Equal("policy: cohort-min", DeclineOf(task, new SitePolicy { Runs = ["*"], CohortMin = 5 }));
        Assert.Null(DeclineOf(task, new SitePolicy { Runs = ["*"], CohortMin = 4, EncryptionRequired = true, Dimensions = [7] }));
    }

    [Fact]
    public void Same_sites_may_repeat_a_study_but_a_third_set_of_sites_is_refused()
    {
        int[][] cohorts = [[0, 1, 2, 3], [0, 1, 2, 3], [0, 1, 2], [0, 1, 2, 3], [0, 1, 3], [0, 1, 2]];

        Site[] first = [.. cohorts.Select((cohort, run) => Agree($"run-{run}", cohort)[0])];

        Assert.Equal([true, true, true, true, false, true], first.Select(site => site.Answer(site.Task, 1) is not null));
        Assert.StartsWith("refused: the site has already answered this study as part of 2 other sets of sites", first[4].Declined);
    }

    [Fact]
    public void Answer_that_is_overtaken_by_the_next_task_is_never_offered_again_in_the_clear()
    {
        Site site = Agree("run", 0, 1, 2)[0];
        site.Answer(site.Task, 5);
        site.Answer(site.Next(2, Second), 6);

        site.Take(new ClientInput.FromAggregator(new ClientMessage.Answer(site.Task.Key, UpdateAnswer.Counted)));
        site.Take(new ClientInput.Connected());

        Assert.Equal([true, true], site.Uploads.Select(body => body.IsHidden));
    }

    [Fact]
    public void Two_sites_continue_if_the_core_is_empty()
    {
        Array.Fill(_cores, []);
        int[][] cohorts = [[0, 1, 2, 3], [0, 1, 2], [0, 3], [0, 1]];

        Assert.All(cohorts, cohort => Assert.Equal(
            cohort.Length, Agree("run", cohort).Aggregate(0L, (sum, site) => unchecked(sum + site.Answer(site.Task, 1)!.Value))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Site_shares_no_masks_with_a_peer_that_has_signed_another_core_or_none(bool knowsCores)
    {
        Array.Fill(_cores, []);
        _cores[2] = knowsCores ? [.. Enumerable.Range(0, 3).Select(site => $"{new ClientId(site)}")] : null;

        Site[] sites = Agree("run", 0, 1, 2);

        Assert.All(sites, site => Assert.Null(site.Answer(site.Task, 1)));
        Assert.Contains("slot 2 is not valid", sites[0].Declined);
    }

    private static ClientMessage.TrainTask TaskOf(string run, int slot, int sites) =>
        new(new TaskKey(new RoundNumber(1), 1, slot), First, 0, new LocalTraining(), TimeSpan.Zero, Terms: new(run, sites, sites, null, ReceiptDemand.Off))
        {
            Query = new QueryTask(1, AnswerLength: 2, IsMasked: true, Keys: null),
        };

    private string? DeclineOf(ClientMessage.TrainTask task, SitePolicy? policy = null) => Start(0, task, policy).Declined;

    private Site Start(int number, ClientMessage.TrainTask task, SitePolicy? policy = null) => new(number, task, new SiteSecurity
    {
        Secrets = new SeededSecrets(1, ++_processes, number),
        Trust = _identities.Of(new ClientId(number)),
        Policy = policy,
        Memory = _memories[number],
        Queries = new QuerySite(IsMasked: true, Subject: First) { Core = _cores[number] },
    }.CreateClient(new ClientId(number), examples: 1, new ClientOptions()));

    private Site[] Offer(string run, params int[] numbers) => [.. numbers.Select((number, slot) => Start(number, TaskOf(run, slot, numbers.Length)))];

    private Site[] Agree(string run, params int[] numbers)
    {
        Site[] sites = Offer(run, numbers);
        Array.ForEach(sites, site => site.List([.. sites.Select(each => each.Offered!)]));
        return sites;
    }

    private sealed class Site
    {
        private readonly ClientMachine _machine;
        private Sha256Digest? _keys;
        private long? _answer;

        public Site(int number, ClientMessage.TrainTask task, ClientMachine machine)
        {
            (Number, Task, _machine) = (number, task, machine);
            Take(new ClientInput.FromAggregator(task));
        }

        public int Number { get; }

        public ClientMessage.TrainTask Task { get; private set; }

        public SecAggReply.Keys? Offered { get; private set; }

        public string? Declined { get; private set; }

        public List<LocalUpdate.Ready> Uploads { get; } = [];

        public void List(SecAggReply.Keys[] keys)
        {
            var cohort = new NeighbourKeys(Offered!.Advertisement.Context, [.. keys.Select(each => each.Advertisement)]);
            _keys = FedActors.Security.Masks.CohortContext.CohortOf(cohort.Context, cohort.Advertised);
            Take(new ClientInput.FromAggregator(new ClientMessage.Secure(Task.Key, new SecAggAsk.Share(cohort, [.. keys.Select(each => each.Certificate)]))));
        }

        public ClientMessage.TrainTask Next(int round, Sha256Digest query, int attempt = 1) =>
            Task with { Key = new TaskKey(new RoundNumber(round), attempt, Task.Key.Slot), Model = query, Query = Task.Query! with { Keys = _keys } };

        /// <summary>Returns the masked value that the site uploads for the answer, or null if it uploads nothing.</summary>
        public long? Answer(ClientMessage.TrainTask task, long answer)
        {
            int before = Uploads.Count;
            (Task, _answer) = (task, answer);
            Take(new ClientInput.FromAggregator(task));
            Take(new ClientInput.Fetched(_machine.Work, task.Model, QueryBlob.Pack([])));
            return Uploads.Count > before ? MemoryMarshal.Cast<float, long>(Uploads[^1].Values)[0] : null;
        }

        /// <summary>Returns the masked form of the answer 7, or null if the site refuses.</summary>
        public long? FollowUp(int round, int number, ReadOnlySpan<byte> query) =>
            ((QueryClient)_machine.Sum).EncodeFollowUp(new(round), number, query, [7]) is { IsEmpty: false } body
                ? BitConverter.ToInt64(body.Span) : null;

        public void Take(ClientInput input)
        {
            List<ClientEffect> effects = [];
            _machine.Step(input, effects);
            foreach (ClientEffect effect in effects)
            {
                switch (effect)
                {
                    case ClientEffect.Send { Message: AggregatorMessage.Secured { Reply: SecAggReply.Keys keys } }: Offered = keys; break;
                    case ClientEffect.Send { Message: AggregatorMessage.TaskDeclined declined }: Declined = declined.Reason; break;
                    case ClientEffect.Upload upload: Uploads.Add(upload.Update); break;
                    case ClientEffect.Train train: Take(new ClientInput.Trained(train.Key, QueryWork.UpdateOf([_answer!.Value]))); break;
                    case ClientEffect.Mask mask:
                        Take(mask.Order.Run(out string? refusal) is { } body
                            ? new ClientInput.Masked(mask.Key, body) : new ClientInput.MaskingFailed(mask.Key, refusal!, IsSpoilt: false));
                        break;
                }
            }
        }
    }
}
