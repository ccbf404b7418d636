using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Pooling;
using static FedActors.Analyses.Fitters.Contests.States.ContestState;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Adds the sites that have missed the census to its counts, and checks that the plan suits their tables.</summary>
internal sealed class AdmissionStage(ContestProblem problem) : IContestStage<WithSetup>
{
    private const string NegativeSites = "sites with negative labels";

    private readonly SlotCensus _slots = new(problem);

    public static bool IsDue(ContestProblem problem, WithSetup state) =>
        state.Setup.Survey.Roll is { } roll && problem.ListPresent().Except(roll.Sites).Any();

    public string Describe(WithSetup state) => "counting the new sites' rows";

    public ContestQuery Ask(WithSetup state) => problem.AskWithPlan(ContestStage.Admission, state.Setup) with
    {
        Stayers = [.. problem.Cohort.IntersectBy(state.Setup.Survey.Roll!.Sites, each => each.Site)],
    };

    public SumLayout Layout(ContestQuery query) =>
        _slots.AddTo(LabelCensus.Layout(problem.Raw).Fixed(SumTopic.Features, NegativeSites), problem.BasisOf(query).Plan);

    public void Answer(ContestQuery query, ISiteData data, SumWriter sum)
    {
        if (problem.FindStayer(query, data) is not null)
        {
            return;
        }

        ContestRows rows = problem.RowsOf(query, data);
        RequireSpacing(rows.Basis.Plan, data);
        CensusStage.CountLabels(problem, rows, sum);
        _slots.Answer(rows, sum);
        if (rows.Basis.Plan.IsNonNegative && rows.Outcomes.Any(label => label < 0))
        {
            sum.Integers(NegativeSites)[0] = problem.MayRestart ? 1 : throw new DisclosureException(
                "the site has negative labels, which this run's model cannot predict. Start a run with this site present");
        }
    }

    public ContestState Update(WithSetup state, SumReader total)
    {
        if (total.Integers(NegativeSites)[0] > 0)
        {
            throw new AnalysisException("a new site has negative labels, which need another loss.") { RestartsFit = true };
        }

        (SiteRoll known, LabelCensus labels) = (state.Setup.Survey.Roll!, state.Setup.Labels);
        LabelCensus added = LabelCensus.ReadPart(problem.Raw, total);
        long[] people = LabelCensus.ReadPeople(problem.Raw, total);
        RareClasses.RequireNoneScarce(
            problem.Study, problem.Raw.Label, [.. people.Zip(known.Classes, (late, early) => late + early)]);
        var roll = new SiteRoll(
            [.. known.Sites.Union(problem.ListPresent())], known.Rows + added.Rows,
            [.. known.Classes.Zip(added.Classes, (early, late) => early + late)]);

        // The trees' settings follow from the rows, and every model's constants from the first counts of the classes.
        bool hasTrees = state is WithTrees || state.Memory.Race is not null;
        labels = labels with
        {
            Rows = hasTrees ? labels.Rows : roll.Rows, LabelBound = Math.Max(labels.LabelBound, added.LabelBound),
        };
        SiteSurvey survey = state.Setup.Survey;
        string? slots = survey.Slots is null ? null : _slots.Read(problem.PlanOf(state.Setup), total, survey.Slots);
        return state with { Setup = state.Setup with { Survey = survey with { Roll = roll, Slots = slots }, Labels = labels } };
    }

    private void RequireSpacing(FeaturePlan plan, ISiteData data)
    {
        if (plan.Series is not { Horizon: > 0 } series)
        {
            return;
        }

        var sums = new double[SeriesSurvey.Length];
        SeriesSurvey.Write(data, problem.Time!, problem.Raw.Label.Name, sums);
        var own = SeriesSurvey.Read(sums);
        own = own with { StepSpread = Math.Abs(own.Step - series.Step) };
        if (own.Step > 0 && new ClockPlanner(problem, own).FindObstacle() is { } obstacle)
        {
            throw new DisclosureException(obstacle.TrimEnd('.'));
        }
    }
}
