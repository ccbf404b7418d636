namespace FedActors.Analyses.Primitive;

/// <summary>
/// A computation over the rows of all sites: send a query, receive the exact sum of the answers, choose the next query. Masks,
/// the journal and fail-over need no code here, provided that every method is a pure function of its arguments.
/// </summary>
/// <typeparam name="TState">What the seed keeps between rounds. It is stored as JSON after each round.</typeparam>
/// <typeparam name="TQuery">What the sites receive, as JSON.</typeparam>
public interface IComputation<TState, TQuery>
    where TQuery : class
{
    /// <summary>At the seed: the state before the first query.</summary>
    TState Start();

    /// <summary>At the seed: the next query; null if the computation has finished.</summary>
    TQuery? Ask(TState state);

    /// <summary>At both: the fields of an answer to that query.</summary>
    SumLayout Layout(TQuery query);

    /// <summary>At a site: adds the site's part to the fields, which start at zero.</summary>
    /// <exception cref="DisclosureException">The answer would disclose too much.</exception>
    void Answer(TQuery query, ISiteData data, SumWriter sum);

    /// <summary>At the seed: the next state, from the sum of all sites' answers.</summary>
    /// <exception cref="AnalysisException">The data do not allow the analysis.</exception>
    TState Update(TState state, SumReader total);

    /// <summary>At the seed: the result of a finished state.</summary>
    AnalysisResult Finish(TState state);
}

/// <summary>A computation that can describe its progress better than by a round number.</summary>
internal interface IReportsProgress<in TState>
{
    /// <summary>Returns a phrase such as "tree 12 of 100", or null if there is none.</summary>
    string? Progress(TState state);
}
