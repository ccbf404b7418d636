using FedActors.Analyses.Primitive;
using FedActors.Analyses.Privacy;
using FedActors.Computations.Agreement;
using FedActors.Configuration.Tabular;
using FedActors.Core.Queries;
using FedActors.Core.Randomness;

namespace FedActors.Node.Tests;

public sealed class PrivateCoreTests : IDisposable
{
    private const string DemandsMasks = "node.policy.encryption-required=true";

    private readonly PrivateSites _sites = new();
    private StudyOptions _run = Read("");
    private int _starts;

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void Only_a_site_that_demands_masks_without_consent_needs_a_core()
    {
        Assert.Equal([], Agree(Review("d").Statement).Core!);
        Assert.Equal([], Agree(Review("d", DemandsMasks, "node.policy.permissions=[own-sums]").Statement).Core!);
        Assert.Equal(["a", "b", "d"], Agree(Review("d", DemandsMasks).Statement).Core!);
        Assert.Contains("own-sums", Review("d", DemandsMasks).ValidateCore([]));
    }

    [Fact]
    public void Shared_noise_keeps_the_sites_fixed_and_the_result_says_why()
    {
        _sites.Changes.Add("node.policy.colluders=1");
        _run = Read("person-privacy.colluders = 1");
        Study shared = Agree(Review("d").Statement);

        Assert.True(shared is { Core: null, Recipe: PrivateRecipe.Reviewed });
        Assert.Contains("share the noise", Assert.Single(shared.Notes!));
    }

    [Fact]
    public void A_restarted_node_repeats_its_answer_among_other_sites_and_at_another_stride()
    {
        Study study = Agree(Review("d").Statement);
        PrivateQuery query = AskFirst(study);
        long[] answer = Answer(study, query);
        PrivateSeat[] others = [new("a", Stride: 4, Weight: 1, IsNew: false), new("e", Stride: 1, Weight: 1, IsNew: false)];

        Assert.Equal(answer, Answer(study, query with { Sites = ["e", "a"], Cohort = others }));
        Assert.Equal(study.Privacy!.Budgets!["a"], Review("a").Statement.Privacy!.Before);
    }

    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(1, 0, false)]
    [InlineData(1, 1, true)]
    public void A_query_must_ask_the_same_of_the_whole_core(int stride, double weight, bool isNew)
    {
        Study study = Agree(Review("d", DemandsMasks).Statement);
        PrivateQuery query = AskFirst(study);
        PrivateQuery Change(string site) => query with
        {
            Cohort = [.. query.Cohort!.Select(seat => seat.Site == site ? new(site, stride, weight, isNew) : seat)],
        };

        Assert.NotEmpty(Answer(study, Change("c")));
        Assert.Throws<QueryRefusedException>(() => Answer(study, Change("b")));
    }

    [Fact]
    public void A_newcomer_reserves_the_run_s_question_and_adds_only_its_budget()
    {
        Study study = Agree();
        var growth = new StudyGrowth(_run, study);

        Study grown = growth.Review("d", Review("d").Statement).Widen(study);

        Assert.Equal(study.Columns, grown.Columns);
        Assert.Equal(PrivateSites.Names, grown.Privacy!.Budgets!.Keys);
        Assert.Throws<AgreementException>(() => growth.Review("d", Review("d", "data.csv.group=null").Statement));
        SiteContext site = _sites.Open("d");
        Assert.Null(Review("d").Reserve(PrivateSites.Names, study.Privacy!.Colluders, study.Recipe, core: study.Core));
        Assert.Equal(_run.PrivateStudy()!.QuestionOf(study), Assert.Single(site.Ledgers.Private(site.Options).Reserved).Question);
    }

    private static StudyOptions Read(string more) => PrivateSites.Run(
        $"model.kind = softmax, data.label = died, run {{ sites = null, cohort = all, members-expected = 4 }}\n{more}");

    private PrivatePart Review(string site, params string[] settings) => _sites.Review(_run, site, settings).Data!.Private!;

    /// <param name="last">The terms of the site d, if it is present.</param>
    private Study Agree(params SiteTable[] last) => SitePrivacy.Merge(
        _run.PrivateStudy()!, isMasked: true,
        [.. PrivateSites.Names.Zip([.. PrivateSites.Names[..3].Select(site => Review(site).Statement), .. last])],
        mayChange: true);

    private PrivateQuery AskFirst(Study study)
    {
        IQuerySource source = _run.QueriesFor(study);
        return PrivateQuery.Read(source.Ask(source.Start())!.Body);
    }

    private long[] Answer(Study study, PrivateQuery query) => Review("a")
        .Join(study.Sites, new SeededSecrets(1, _starts++, 0), core: study.Core).Answerer
        .Answer(query.ToBytes(), CancellationToken.None);
}
