namespace FedActors.Analyses.Contests;

/// <summary>One step of a <see cref="Contest"/>. Its methods follow <see cref="IComputation{TState, TQuery}"/>.</summary>
internal interface IContestStage
{
    /// <summary>Prepares the stage, or ends it at once if it has nothing to do.</summary>
    ContestState Begin(ContestState state) => state;

    string Describe(ContestState state);

    ContestQuery Ask(ContestState state);

    SumLayout Layout(ContestQuery query);

    void Answer(ContestQuery query, ISiteData data, SumWriter sum);

    /// <summary>Returns <see cref="ContestState.EndStage"/> after the stage's last round.</summary>
    ContestState Update(ContestState state, SumReader total);
}
