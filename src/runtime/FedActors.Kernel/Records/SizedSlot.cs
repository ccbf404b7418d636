namespace FedActors.Core.Rounds;

/// <summary>A cohort slot whose client was given less training work than the rest of the cohort.</summary>
/// <param name="StepsMax">The slot's maximum number of optimiser steps.</param>
/// <param name="BatchSize">
/// The slot's batch size, if it was smaller than the batch size of the other slots; otherwise null.
/// </param>
internal readonly record struct SizedSlot(int Slot, int StepsMax, int? BatchSize = null);
