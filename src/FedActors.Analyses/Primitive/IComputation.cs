namespace FedActors.Analyses.Primitive;

/// <summary>
/// A computation over the rows of all sites. Each round sends a query, receives the exact sum of the answers and chooses the
/// next query. The runtime handles masking, the journal and failover, provided that every method is a pure function of its
/// arguments.
/// </summary>
/// <typeparam name="TState">The seed node's state between rounds. It is stored as JSON after each round.</typeparam>
/// <typeparam name="TQuery">The query that the sites receive, as JSON.</typeparam>
public interface IComputation<TState, TQuery>
    where TQuery : class
{
    /// <summary>Returns the state before the first query. Runs on the seed node.</summary>
    TState Start();

    /// <summary>Returns the next query, or null if the computation has finished. Runs on the seed node.</summary>
    TQuery? Ask(TState state);

    /// <summary>Returns the fields of an answer to the query. Runs on the seed node and at the sites.</summary>
    SumLayout Layout(TQuery query);

    /// <summary>Adds the site's contribution to the fields, which start at zero. Runs at each site.</summary>
    /// <exception cref="DisclosureException">The answer would violate the site's disclosure rules.</exception>
    void Answer(TQuery query, ISiteData data, SumWriter sum);

    /// <summary>Returns the next state, given the sum of all sites' answers. Runs on the seed node.</summary>
    /// <exception cref="AnalysisException">The analysis cannot be performed on the data.</exception>
    TState Update(TState state, SumReader total);

    /// <summary>Returns the result, given the final state. Runs on the seed node.</summary>
    AnalysisResult Finish(TState state);
}

/// <summary>
/// A computation that never changes a state or query, and whose JSON holds them exactly. They are then parsed at most once.
/// </summary>
internal interface IImmutableMessages;

/// <summary>A computation that reports its progress as descriptive text instead of a round number.</summary>
internal interface IReportsProgress<in TState>
{
    /// <summary>Returns a phrase such as "tree 12 of 100", or null if there is none.</summary>
    string? Progress(TState state);
}

/// <summary>The seed node's side of a study.</summary>
internal interface IStudySource : Core.Queries.IQuerySource
{
    /// <summary>Returns the partial result that a checkpoint holds, or null if an analysis has none.</summary>
    byte[]? FinishEarly(byte[] checkpoint);
}

/// <summary>A computation that has a usable result before its last round.</summary>
internal interface IFinishesEarly<in TState>
{
    /// <summary>Returns the partial result, or null if there is none yet. It must disclose no more than the final one.</summary>
    AnalysisResult? FinishEarly(TState state);
}
