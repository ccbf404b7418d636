namespace FedActors.Core.Rounds;

/// <summary>The duration of a slot's task, as measured by the aggregator.</summary>
/// <param name="Taken">The time from sending the task until the update was counted or the slot was abandoned.</param>
/// <param name="IsCounted">Whether an update was counted. If not, the duration is only a lower bound.</param>
/// <param name="IsOverdue">Whether the task was still unfinished at the round's deadline.</param>
/// <param name="Steps">The number of optimiser steps that the client reported; 0 if it reported none.</param>
internal readonly record struct SlotTime(int Slot, TimeSpan Taken, bool IsCounted, bool IsOverdue, int Steps = 0);
