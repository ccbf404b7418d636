namespace FedActors.Core.Rounds;

/// <summary>The sites of a computation whose sites may change, as they stand after a round.</summary>
/// <param name="Cohort">The sites that answer the next query, in ascending order.</param>
/// <param name="Served">The sites that have been asked in any round.</param>
internal sealed record RoundAttendance(IReadOnlyList<CohortSeat> Cohort, IReadOnlyList<ClientId> Served);

/// <param name="Stride">The site does one part in this many of the work of a query that allows it.</param>
internal sealed record CohortSeat(ClientId Client, int Stride);
