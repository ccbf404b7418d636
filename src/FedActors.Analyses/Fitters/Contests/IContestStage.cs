using FedActors.Analyses.Fitters.Contests.States;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>One step of a <see cref="Contest"/>. Its methods follow <see cref="IComputation{TState, TQuery}"/>.</summary>
internal interface IContestStage
{
    string Describe(ContestState state);

    ContestQuery Ask(ContestState state);

    SumLayout Layout(ContestQuery query);

    void Answer(ContestQuery query, ISiteData data, SumWriter sum);

    /// <summary>After its last round, a stage begins the next one that has something to do.</summary>
    ContestState Update(ContestState state, SumReader total);

    /// <inheritdoc cref="IFollowsAttendance{TState}.Regroup"/>
    ContestState? Regroup(ContestState state, CohortChange change);
}

/// <summary>A stage, with the state in which it runs.</summary>
internal interface IContestStage<in TState> : IContestStage
    where TState : ContestState
{
    string Describe(TState state);

    ContestQuery Ask(TState state);

    ContestState Update(TState state, SumReader total);

    /// <summary>A stage that needs only one sum asks the new cohort for it.</summary>
    ContestState? Regroup(TState state, CohortChange change) => state;

    string IContestStage.Describe(ContestState state) => Describe((TState)state);

    ContestQuery IContestStage.Ask(ContestState state) => Ask((TState)state);

    ContestState IContestStage.Update(ContestState state, SumReader total) => Update((TState)state, total);

    ContestState? IContestStage.Regroup(ContestState state, CohortChange change) => Regroup((TState)state, change);
}
