using System.Text;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Core.Edges;
using FedActors.Core.Queries;
using FedActors.Core.Vectors;
using FedActors.Federation.InProcess;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>Grows trees while follow-ups, the store, the leader and sites fail at random.</summary>
public sealed class FollowUpRecoveryTests : IDisposable
{
    private const int SiteCount = 3;

    private static readonly StudyOptions Run = ((StudyOptions)TabularSettings.Reader.ReadText(
        "name = trees, run.sites = [a, b, c], model { kind = trees, trees { count = 40, depth = 4, min-rows = 5 } }", "run.conf"))
        .ForStudyOf(SiteCount);

    private static readonly RoundPlan Round = new()
    {
        Round = new(1), Attempt = 1, Model = default, Slots = [], Local = new(), UploadsWanted = SiteCount,
        UploadsMin = SiteCount, StartedAt = default, Deadline = default, Scale = default,
    };

    private readonly MaskedSites _sites = new();

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void The_result_is_that_of_one_round_for_each_query()
    {
        using SiteRun part = _sites.Review(RunDescription.Of(Run));
        StudyTable table = part.Data!.Study!.Table;
        SiteRun[] sites = [.. Run.Run.Sites.Select(name => OpenSite.ForAuthor(name, Run).JoinStudy(part.Description!, table))];
        Study study = new StudyAgreement(Run, isMasked: true).Reach(
            StudyNeeds.Of(Run.Plan, Run.Methods), [.. Run.Run.Sites.Zip(sites.Select(site => TableRelease.Describe(site)!))]);
        IQueryAnswerer Join(ClientId site) => StudyRelease.Join(
            sites[site.Value], RunBrief.ForStudy(Run.Name, study), new(study.Sites[site.Value]), NullLogger.Instance, _ => true)
            .Answerer;
        Opened Open() => new(Run.QueriesFor(study), Join);
        (string expected, int queries) = Grow(Open, faults: null);

        Assert.All(Enumerable.Range(0, 20), seed =>
        {
            (string result, int rounds) = Grow(Open, new Random(seed));
            Assert.Equal(expected, result);
            Assert.InRange(rounds, 5, queries / 2);
        });
    }

    private static (string Result, int Rounds) Grow(Func<Opened> open, Random? faults)
    {
        bool OneIn(int count) => faults?.Next(count) == 0;
        var store = new Store();
        ClientId[] cohort = [.. Enumerable.Range(0, SiteCount).Select(site => new ClientId(site))];
        IQueryAnswerer[] sites = [.. cohort.Select(open().AnswererOf)];
        ReadOnlyMemory<long> FollowUp(Query query)
        {
            long[][] answers = [.. sites.Where(_ => !OneIn(30)).Select(site => site.Answer(query.Body, default))];
            return answers.Length < SiteCount ? default : answers.Aggregate((sum, each) => [.. sum.Zip(each, (a, b) => a + b)]);
        }

        (RoundRecord? last, QueryAggregation? leader, int rounds) = (null, null, 0);
        while (last is null || !QueryBlob.IsResult(last))
        {
            if (leader is null)
            {
                leader = new(
                    "trees", new(cohort, IsMasked: false), open().Source, store, store);
                leader.Open(last);
            }

            byte[] query = QueryBlob.Unpack(store.Find(leader.StoreModel())!);
            sites[0] = OneIn(10) ? open().AnswererOf(cohort[0]) : sites[0];
            leader.OpenSum(new(Round.Round, 1, default));
            Assert.All(sites, site => Assert.Null(((QuerySum)leader.Sum).Add(site.Answer(query, default), keys: null)));
            for (Query? next = faults is null ? null : leader.NextFollowUp(default); next is not null;)
            {
                next = FollowUp(next) is { IsEmpty: false } sum ? leader.NextFollowUp(sum) : null;
            }

            if (store.FailsOnce = OneIn(5))
            {
                Assert.Throws<IOException>(() => leader.Close(Round, leader.Sum.Total));
            }

            CloseResult closed = leader.Close(Round, leader.Sum.Total);
            leader = OneIn(6) ? null : leader;
            leader?.Advance(last = RecordOf(closed, ++rounds));
        }

        return (Encoding.UTF8.GetString(QueryBlob.Unpack(store.Find(last.NextModel)!)), rounds);
    }

    private static RoundRecord RecordOf(CloseResult closed, int round) => new()
    {
        RunId = "trees", Round = new(round), Attempt = 1, Epoch = new(1), StartedAt = default, ClosedAt = default,
        Configuration = default, Strategy = QueryBlob.RecordKind, ScaleExponent = 0, Model = default, Previous = default,
        NextModel = closed.NextModel, ServerVectors = closed.ServerVectors, SumDigest = closed.SumDigest,
        Cohort = [], Accepted = [], Stragglers = [], Dropouts = [], Refused = [], Metrics = default!,
    };

    private sealed record Opened(IStudySource Source, Func<ClientId, IQueryAnswerer> AnswererOf);

    private sealed class Store : IModelStore
    {
        private readonly MemoryModelStore _blobs = new(keptMax: 10_000);

        public bool FailsOnce { get; set; }

        public Sha256Digest Put(ModelVector model)
        {
            (bool fails, FailsOnce) = (FailsOnce, false);
            Sha256Digest digest = fails ? throw new IOException("The disk is full.") : _blobs.Put(model);
            Keep(digest);
            return digest;
        }

        public void Keep(Sha256Digest digest) => _blobs.Keep(digest);

        public void KeepBest(Sha256Digest digest) => _blobs.KeepBest(digest);

        public ModelVector? Find(Sha256Digest digest) => _blobs.Find(digest);
    }
}
